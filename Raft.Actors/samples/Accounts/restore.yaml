# Restores a backup into the volume of accounts-1. The other two pods start empty, and get the data from it.
# All writes after the backup are lost. The volume with the backups is kept. Both pods below need the image of the raft
# command, which hocon/docker/Dockerfile of RaftAkka builds. Build it before you need it, and write its name there.
#
# Step 3 deletes the data of every group. If you add one, such as the group keys of PersistKeysToRaft, give each pod
# below another init container for it, like the last container but with that group and its backup.
#
# 1. Choose a backup of each group. The nodes can go on running. For a file from elsewhere, use kubectl cp.
#      kubectl apply --filename restore.yaml --selector step=verify
#      kubectl exec accounts-verify --container choose -- ls /backups
#      kubectl exec accounts-verify --container choose -- \
#        cp /backups/raft-TIME-journal.raft /backups/chosen/journal.raft
#      kubectl exec accounts-verify --container choose -- \
#        cp /backups/raft-TIME-leases.raft /backups/chosen/leases.raft
# 2. Check the backup, and read from which time it is. If it is the wrong one, delete this pod and begin again.
#      kubectl exec accounts-verify --container choose -- touch /tmp/chosen
#      kubectl logs accounts-verify --all-containers      # repeat it until the pod has ended
# 3. Stop the nodes, delete their data and restore. Take snapshots of the volumes first if you may need that data.
#    The first command lets the others run only if the check has succeeded.
#      kubectl wait pod/accounts-verify --for=jsonpath='{.status.phase}'=Succeeded &&
#        kubectl delete pod accounts-verify &&
#        kubectl scale statefulset accounts --replicas 0 &&
#        kubectl delete persistentvolumeclaim --ignore-not-found data-accounts-1 data-accounts-2 data-accounts-3 &&
#        kubectl apply --filename restore.yaml --selector step=restore
# 4. Start the nodes when the restore has succeeded. They need no raft bootstrap.
#      kubectl wait pod/accounts-restore --for=jsonpath='{.status.phase}'=Succeeded --timeout=30m &&
#        kubectl delete pod accounts-restore &&
#        kubectl scale statefulset accounts --replicas 3
# 5. Restored data runs no timers, effects or scheduled backups. When the nodes serve, release each group.
#      raft hold --release --group NAME
apiVersion: v1
kind: Pod
metadata:
  name: accounts-verify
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
    - name: journal
      image: raft-host:0.9.0
      args:
        - restore
        - /backups/chosen/journal.raft
        - --data=/data
        # The same group and settings as in the service.
        - --group=journal
        - --set=raft:founders=none
        - --set=raft:node=node-1
        - --set=raft:autopilot:bootstrapExpect=3
        - --dry-run
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
  containers:
    - name: leases
      image: raft-host:0.9.0
      args:
        - restore
        - /backups/chosen/leases.raft
        - --data=/data
        # The same group and settings as in the service.
        - --group=leases
        - --set=raft:founders=none
        - --set=raft:node=node-1
        - --set=raft:autopilot:bootstrapExpect=3
        - --set=raft:autopilot:enabled=on
        - --dry-run
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - { name: backups, persistentVolumeClaim: { claimName: accounts-backups } }
    - { name: data, emptyDir: {} }
    - { name: tmp, emptyDir: {} }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-accounts-1
  labels: { app: accounts, step: restore }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 13Gi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: accounts-restore
  labels: { step: restore }
spec:
  restartPolicy: Never
  securityContext:
    { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654, seccompProfile: { type: RuntimeDefault } }
  initContainers:
    - name: journal
      image: raft-host:0.9.0
      args:
        - restore
        - /backups/chosen/journal.raft
        - --data=/data
        # The same group and settings as in the service.
        - --group=journal
        - --set=raft:founders=none
        - --set=raft:node=node-1
        - --set=raft:autopilot:bootstrapExpect=3
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
  containers:
    - name: leases
      image: raft-host:0.9.0
      args:
        - restore
        - /backups/chosen/leases.raft
        - --data=/data
        # The same group and settings as in the service.
        - --group=leases
        - --set=raft:founders=none
        - --set=raft:node=node-1
        - --set=raft:autopilot:bootstrapExpect=3
        - --set=raft:autopilot:enabled=on
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: backups, mountPath: /backups, readOnly: true }
        - { name: data, mountPath: /data }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - { name: backups, persistentVolumeClaim: { claimName: accounts-backups } }
    - { name: data, persistentVolumeClaim: { claimName: data-accounts-1 } }
    - { name: tmp, emptyDir: {} }
