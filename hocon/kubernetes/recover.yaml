# Continues from the one volume that is left when two are lost for good. Writes that had not reached it are lost.
# Write the name of your image below. These steps are for raft-0 as the survivor. For another one, change its
# configuration in step 2, the claims in step 3, and the claim at the end of this file.
#
# 1. Stop the nodes, and start this pod.
#      kubectl scale statefulset raft --replicas 0
#      kubectl wait pod --selector app=raft --for=delete --timeout=2m
#      kubectl apply --filename recover.yaml
# 2. Recover the node. The command shows what the volume has, and asks before it writes.
#      kubectl exec -it raft-recover -- raft recover --config=/config/raft-0.conf --data=/data
# 3. When that has succeeded, start the nodes, the other two with new volumes. They need no raft bootstrap.
#      kubectl delete pod raft-recover
#      kubectl delete persistentvolumeclaim --ignore-not-found data-raft-1 data-raft-2
#      kubectl scale statefulset raft --replicas 3
apiVersion: v1
kind: Pod
metadata:
  name: raft-recover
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
        - { name: config, mountPath: /config, readOnly: true }
  volumes:
    - { name: data, persistentVolumeClaim: { claimName: data-raft-0 } }
    - { name: config, secret: { secretName: raft-config, defaultMode: 0440 } }
