# Restores a backup into the volume of accounts-1. The other two pods start empty, and get the data from it.
# All writes after the backup are lost. The group leases is founded anew, so its fencing tokens start again. If you use
# them, repeat steps 2 and 3 with its backup, --group=leases and --set=raft:autopilot:enabled=on before the nodes start.
#
# 1. Stop the nodes, and delete their volumes. Take snapshots of them first if you may need their data.
#      kubectl scale statefulset accounts --replicas 0
#      kubectl delete persistentvolumeclaim data-accounts-1 data-accounts-2 data-accounts-3
# 2. This pod needs the image of the raft command, which hocon/docker/Dockerfile of RaftAkka builds. Write its name
#    below, start the pod, and give it the file.
#      kubectl apply --filename restore.yaml
#      kubectl cp monday.raft accounts-restore:/backup/backup.raft --container upload
#      kubectl exec accounts-restore --container upload -- touch /backup/complete
# 3. When its log says that node-1 holds the data, start the nodes.
#      kubectl logs accounts-restore --container restore
#      kubectl delete pod accounts-restore
#      kubectl scale statefulset accounts --replicas 3
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-accounts-1
  labels: { app: accounts }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 13Gi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: accounts-restore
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
        - --group=journal
        - --data=/data
        # The same settings as in kubernetes.yaml.
        - --set=raft:node=node-1
        - --set=raft:autopilot:bootstrapExpect=3
      env:
        - { name: TMPDIR, value: /backup }
      volumeMounts:
        - { name: backup, mountPath: /backup }
        - { name: data, mountPath: /data }
  volumes:
    - { name: backup, emptyDir: {} }
    - { name: data, persistentVolumeClaim: { claimName: data-accounts-1 } }
