# Restores a backup into the volume of raft-0. The other two pods start empty, and get the data from it.
# All writes after the backup are lost. Write the name of your image into both pods below. If an earlier version has
# restored this store since the backup was taken, add --least-revision to their arguments: see "raft restore --help".
#
# 1. Start the first pod, and give it the file. The nodes can go on running.
#      kubectl apply --filename restore.yaml --selector step=verify
#      kubectl cp monday.raft raft-verify:/backups/chosen/backup.raft --container choose
# 2. Check the backup, and read from which time it is. If it is the wrong one, delete this pod and begin again.
#      kubectl exec raft-verify --container choose -- touch /tmp/chosen
#      kubectl logs raft-verify --all-containers      # repeat it until the pod has ended
# 3. Stop the nodes, delete their data and restore. Take snapshots of the volumes first if you may need that data.
#    The first command lets the others run only if the check has succeeded.
#      kubectl wait pod/raft-verify --for=jsonpath='{.status.phase}'=Succeeded &&
#        kubectl delete pod raft-verify &&
#        kubectl scale statefulset raft --replicas 0 &&
#        kubectl delete persistentvolumeclaim --ignore-not-found data-raft-0 data-raft-1 data-raft-2 &&
#        kubectl apply --filename restore.yaml --selector step=restore
# 4. Start the nodes when the restore has succeeded. They need no raft bootstrap.
#      kubectl wait pod/raft-restore --for=jsonpath='{.status.phase}'=Succeeded --timeout=30m &&
#        kubectl delete pod raft-restore &&
#        kubectl scale statefulset raft --replicas 3
#    When they serve, let their scheduled backups go on with "raft hold --release".
# 5. Delete the uploaded copy.
#      kubectl delete persistentvolumeclaim raft-upload
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raft-upload
  labels: { step: verify }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 2Gi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: raft-verify
  labels: { step: verify }
spec:
  restartPolicy: Never
  securityContext:
    { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654, seccompProfile: { type: RuntimeDefault } }
  initContainers:
    - name: choose
      image: busybox:1.37
      command: [sh, -c, "mkdir -p /backups/chosen && until [ -e /tmp/chosen ]; do sleep 1; done"]
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups }
        - { name: tmp, mountPath: /tmp }
  containers:
    - name: verify
      image: raft-host:0.9.0
      args:
        - restore
        - /backups/chosen/backup.raft
        - --config=/config/raft-0.conf
        - --data=/data
        - --dry-run
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
        - { name: config, mountPath: /config, readOnly: true }
  volumes:
    - { name: backups, persistentVolumeClaim: { claimName: raft-upload } }
    - { name: data, emptyDir: {} }
    - { name: tmp, emptyDir: {} }
    - { name: config, secret: { secretName: raft-config, defaultMode: 0440 } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-raft-0
  labels: { app: raft, step: restore }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 10Gi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: raft-restore
  labels: { step: restore }
spec:
  restartPolicy: Never
  securityContext:
    { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: restore
      image: raft-host:0.9.0
      args:
        - restore
        - /backups/chosen/backup.raft
        - --config=/config/raft-0.conf
        - --data=/data
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
        - { name: config, mountPath: /config, readOnly: true }
  volumes:
    - { name: backups, persistentVolumeClaim: { claimName: raft-upload } }
    - { name: data, persistentVolumeClaim: { claimName: data-raft-0 } }
    - { name: tmp, emptyDir: {} }
    - { name: config, secret: { secretName: raft-config, defaultMode: 0440 } }
