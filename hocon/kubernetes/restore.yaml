# Restores a backup into the volume of raft-0. The other two pods start empty, and get the data from it.
#
# 1. Stop the nodes, and delete their volumes. Take snapshots of them first if you may need their data.
#      kubectl scale statefulset raft --replicas 0
#      kubectl delete persistentvolumeclaim data-raft-0 data-raft-1 data-raft-2
# 2. Write the name of your image below, start this pod, and give it the file. If an earlier version has restored this
#    store since the backup was taken, add --least-revision to the arguments: see "raft restore --help".
#      kubectl apply --filename restore.yaml
#      kubectl cp monday.raft raft-restore:/backup/backup.raft --container upload
#      kubectl exec raft-restore --container upload -- touch /backup/complete
# 3. When its log says that raft-0 holds the data, start the nodes.
#      kubectl logs raft-restore
#      kubectl delete pod raft-restore
#      kubectl scale statefulset raft --replicas 3
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-raft-0
  labels: { app: raft }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 10Gi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: raft-restore
spec:
  restartPolicy: Never
  securityContext: { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654 }
  initContainers:
    - name: upload
      image: busybox:1.37
      command: [sh, -c, "until [ -e /backup/complete ]; do sleep 1; done"]
      volumeMounts:
        - { name: backup, mountPath: /backup }
  containers:
    - name: restore
      image: raft-host:0.6.0
      args:
        - restore
        - /backup/backup.raft
        - --config=/config/raft-0.conf
        - --data=/data
      env:
        - { name: TMPDIR, value: /backup }
      volumeMounts:
        - { name: backup, mountPath: /backup }
        - { name: data, mountPath: /data }
        - { name: config, mountPath: /config, readOnly: true }
  volumes:
    - { name: backup, emptyDir: {} }
    - { name: data, persistentVolumeClaim: { claimName: data-raft-0 } }
    - { name: config, secret: { secretName: raft-config, defaultMode: 0440 } }
