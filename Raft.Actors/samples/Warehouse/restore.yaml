# Restores a backup into the volume of warehouse-1. The other two pods start empty, and get the data from it.
# All writes after the backup are lost.
#
# 1. Stop the nodes, and delete their volumes. Take snapshots of them first if you may need their data.
#      kubectl scale statefulset warehouse --replicas 0
#      kubectl delete persistentvolumeclaim data-warehouse-1 data-warehouse-2 data-warehouse-3
# 2. This pod needs the image of the raft command, which hocon/docker/Dockerfile of RaftAkka builds. Write its name
#    below, start the pod, and give it the file.
#      kubectl apply --filename restore.yaml
#      kubectl cp monday.raft warehouse-restore:/backup/backup.raft --container upload
#      kubectl exec warehouse-restore --container upload -- touch /backup/complete
# 3. When its log says that node-1 holds the data, start the nodes.
#      kubectl logs warehouse-restore --container restore
#      kubectl delete pod warehouse-restore
#      kubectl scale statefulset warehouse --replicas 3
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-warehouse-1
  labels: { app: warehouse }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 5Gi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: warehouse-restore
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
        - --group=inventory
        - --data=/data
        # The same settings as in kubernetes.yaml.
        - --set=raft:node=node-1
        - --set=raft:members:node-1=warehouse-1.warehouse-nodes:9101
        - --set=raft:members:node-2=warehouse-2.warehouse-nodes:9101
        - --set=raft:members:node-3=warehouse-3.warehouse-nodes:9101
      env:
        - { name: TMPDIR, value: /backup }
      volumeMounts:
        - { name: backup, mountPath: /backup }
        - { name: data, mountPath: /data }
  volumes:
    - { name: backup, emptyDir: {} }
    - { name: data, persistentVolumeClaim: { claimName: data-warehouse-1 } }
