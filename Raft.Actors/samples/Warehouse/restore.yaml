# Restores a backup into the volume of warehouse-1. The other two pods start empty, and get the data from it.
# All writes after the backup are lost. The volume with the backups is kept. Both pods below need the image of the raft
# command, which hocon/docker/Dockerfile of RaftAkka builds. Build it before you need it, and write its name there.
#
# Tables have a log backup, which loses less. In both pods, replace /backups/chosen/backup.raft by /backups, and add
# --at=latest or --at=TIME. Then copy no file in step 1. To take back only some commands, restore nothing: start the pod
# of step 1, get the folder with kubectl cp --container choose warehouse-verify:/backups backups, and run raft undo on it.
#
# Step 3 deletes the data of every group. If you add one, such as the group keys of PersistKeysToRaft, give each pod
# below another init container for it, like the last container but with that group and its backup.
#
# 1. Choose the backup. The nodes can go on running. For a file from elsewhere, use kubectl cp.
#      kubectl apply --filename restore.yaml --selector step=verify
#      kubectl exec warehouse-verify --container choose -- ls /backups
#      kubectl exec warehouse-verify --container choose -- cp /backups/FILE /backups/chosen/backup.raft
# 2. Check the backup, and read from which time it is. If it is the wrong one, delete this pod and begin again.
#      kubectl exec warehouse-verify --container choose -- touch /tmp/chosen
#      kubectl logs warehouse-verify --all-containers      # repeat it until the pod has ended
# 3. Stop the nodes, delete their data and restore. Take snapshots of the volumes first if you may need that data.
#    The first command lets the others run only if the check has succeeded.
#      kubectl wait pod/warehouse-verify --for=jsonpath='{.status.phase}'=Succeeded &&
#        kubectl delete pod warehouse-verify &&
#        kubectl scale statefulset warehouse --replicas 0 &&
#        kubectl delete persistentvolumeclaim --ignore-not-found data-warehouse-1 data-warehouse-2 data-warehouse-3 &&
#        kubectl apply --filename restore.yaml --selector step=restore
# 4. Start the nodes when the restore has succeeded. They need no raft bootstrap.
#      kubectl wait pod/warehouse-restore --for=jsonpath='{.status.phase}'=Succeeded --timeout=30m &&
#        kubectl delete pod warehouse-restore &&
#        kubectl scale statefulset warehouse --replicas 3
# 5. Restored data runs no timers, effects or scheduled backups. When the nodes serve, release it.
#      raft hold --release --group inventory
apiVersion: v1
kind: Pod
metadata:
  name: warehouse-verify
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
        - --data=/data
        # The same group and settings as in the service.
        - --group=inventory
        - --set=raft:founders=none
        - --set=raft:node=node-1
        - --set=raft:members:node-1=warehouse-1.warehouse-nodes:9101
        - --set=raft:members:node-2=warehouse-2.warehouse-nodes:9101
        - --set=raft:members:node-3=warehouse-3.warehouse-nodes:9101
        - --dry-run
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - { name: backups, persistentVolumeClaim: { claimName: warehouse-backups } }
    - { name: data, emptyDir: {} }
    - { name: tmp, emptyDir: {} }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-warehouse-1
  labels: { app: warehouse, step: restore }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 10Gi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: warehouse-restore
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
        - --data=/data
        # The same group and settings as in the service.
        - --group=inventory
        - --set=raft:founders=none
        - --set=raft:node=node-1
        - --set=raft:members:node-1=warehouse-1.warehouse-nodes:9101
        - --set=raft:members:node-2=warehouse-2.warehouse-nodes:9101
        - --set=raft:members:node-3=warehouse-3.warehouse-nodes:9101
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - { name: backups, persistentVolumeClaim: { claimName: warehouse-backups } }
    - { name: data, persistentVolumeClaim: { claimName: data-warehouse-1 } }
    - { name: tmp, emptyDir: {} }
