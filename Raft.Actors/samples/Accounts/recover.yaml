# Continues from the one volume that is left when two are lost for good. Writes that had not reached it are lost.
# These steps are for accounts-1 as the survivor. For another one, change raft:node, the claim at the end of this file,
# and the claims in step 3. No pod is ready meanwhile, so reach a dashboard with kubectl port-forward pod/NAME 8080.
#
# Step 3 deletes the other pods' data of every group. If you add one, such as the group keys of PersistKeysToRaft,
# repeat step 2 for it first.
#
# 1. Stop the nodes, and start this pod. It needs the same image as restore.yaml.
#      kubectl scale statefulset accounts --replicas 0
#      kubectl wait pod --selector app=accounts --for=delete --timeout=2m
#      kubectl apply --filename recover.yaml
# 2. Recover both groups. The command shows what the volume has, and asks before it writes.
#      kubectl exec -it accounts-recover -- raft recover --group=journal --data=/data \
#        --set=raft:founders=none --set=raft:node=node-1 --set=raft:autopilot:bootstrapExpect=3
#      kubectl exec -it accounts-recover -- raft recover --group=leases --data=/data \
#        --set=raft:founders=none --set=raft:node=node-1 --set=raft:autopilot:bootstrapExpect=3 \
#        --set=raft:autopilot:enabled=on
# 3. When that has succeeded, start the nodes, the other two with new volumes. They need no raft bootstrap.
#      kubectl delete pod accounts-recover
#      kubectl delete persistentvolumeclaim --ignore-not-found data-accounts-2 data-accounts-3
#      kubectl scale statefulset accounts --replicas 3
apiVersion: v1
kind: Pod
metadata:
  name: accounts-recover
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext:
    { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654, seccompProfile: { type: RuntimeDefault } }
  containers:
    - name: recover
      image: raft-host:0.9.0
      command: [sleep, infinity]
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      volumeMounts:
        - { name: data, mountPath: /data }
  volumes:
    - { name: data, persistentVolumeClaim: { claimName: data-accounts-1 } }
