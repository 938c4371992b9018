# The service on three nodes with a volume each, for Kubernetes 1.30 or later.
#
# 1. Build the image, push it to your registry, and write its name below. Use the Dockerfile of the template, or:
#      dotnet publish --target:PublishContainer --property:ContainerRepository=warehouse --property:ContainerImageTag=1
# 2. Create the nodes' certificates and secrets. Keep this folder safe and out of your repository: it has the CA's key.
#      raft init --with-certificates --out ~/warehouse-secrets --nodes \
#        node-1=warehouse-1.warehouse-nodes,node-2=warehouse-2.warehouse-nodes,node-3=warehouse-3.warehouse-nodes
#      cd ~/warehouse-secrets
#      kubectl create secret generic warehouse-raft --from-file=secret \
#        --from-literal=operator-token="$(cat admin.token)"
#      kubectl create secret generic warehouse-tls \
#        $(printf -- '--from-file=%s ' certificates/ca.pem certificates/node-*)
#      cd -
# 3. Choose a storage class for the claim warehouse-backups below, and start the pods.
#      kubectl apply --filename kubernetes.yaml
# 4. Bootstrap the cluster, once. Until then the pods run but are not ready, so the tunnel goes to a pod. Never put
#    this step into a Job or a hook: it would create an empty cluster whenever the volumes are lost.
#      kubectl port-forward pod/warehouse-1 8080
#      raft bootstrap --nodes http://localhost:8080/raft --token-file ~/warehouse-secrets/admin.token
#
# The dashboard warns before a certificate expires. Then run raft init --renew NODE --out ~/warehouse-secrets, and
# replace the secret warehouse-tls. The nodes need no restart.
#
# Do not apply a change or restart the pods while one is down, which raft status reports as no-spare-voter. A rollout
# ignores the disruption budget, so it would stop a second pod, and the third alone cannot serve.
apiVersion: v1
kind: Service
metadata:
  name: warehouse-nodes
spec:
  clusterIP: None
  # For the nodes only. They must find each other before they are ready: they need a leader to be ready.
  publishNotReadyAddresses: true
  selector: { app: warehouse }
  ports:
    - { name: peers, port: 9101 }
---
apiVersion: v1
kind: Service
metadata:
  name: warehouse
spec:
  selector: { app: warehouse }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: warehouse
spec:
  # Only the nodes may reach the peers' port.
  podSelector: { matchLabels: { app: warehouse } }
  ingress:
    - ports: [{ port: http }]
    - ports: [{ port: peers }]
      from: [{ podSelector: { matchLabels: { app: warehouse } } }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: warehouse
spec:
  # Two of three nodes are a majority.
  maxUnavailable: 1
  selector: { matchLabels: { app: warehouse } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: warehouse-backups
spec:
  # Whichever node leads writes the backups, so all share this volume. Add the storageClassName of a shared file system,
  # such as NFS, in which the user 1654 can write. On a single server, as with kind, write ReadWriteOnce instead.
  accessModes: [ReadWriteMany]
  # Room for the 24 backups that are kept, their log, the next one, and the copy that restore.yaml makes.
  resources: { requests: { storage: 30Gi } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: warehouse
spec:
  serviceName: warehouse-nodes
  replicas: 3
  ordinals: { start: 1 }
  # No pod is ready before a majority runs, so the default order would never create the second one.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: warehouse } }
  template:
    metadata:
      labels: { app: warehouse }
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: warehouse } } }
      containers:
        - name: warehouse
          image: warehouse:1
          args:
            - --urls=http://0.0.0.0:8080
            - --raft:node=node-$(INDEX)
            - --raft:members:node-1=warehouse-1.warehouse-nodes:9101
            - --raft:members:node-2=warehouse-2.warehouse-nodes:9101
            - --raft:members:node-3=warehouse-3.warehouse-nodes:9101
            - --raft:dataFolder=/data
            - --raft:secret:file=/secret/secret
            # All addresses, because the pod's name may not resolve yet when it starts.
            - --raft:peers:host=*
            - --raft:peers:tls:certificate=/tls/node-$(INDEX).pem
            - --raft:peers:tls:key=/tls/node-$(INDEX).key
            - --raft:peers:tls:authority=/tls/ca.pem
            - --raft:backup:folder=/backups
            - --raft:backup:every=1h
            - --raft:backup:keep=24
#if (!inMemory)
            - --raft:backup:log=10s
#endif
          env:
            - name: INDEX
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            - name: operatorToken
              valueFrom: { secretKeyRef: { name: warehouse-raft, key: operator-token } }
            - { name: OTEL_SERVICE_NAME, value: warehouse }
            # Your OpenTelemetry collector, such as http://collector:4317. While it is empty, nothing is exported.
            - { name: OTEL_EXPORTER_OTLP_ENDPOINT, value: "" }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: peers, containerPort: 9101 }
          # The web server starts when the node has read its disk. After a restore, that can take a minute per GiB.
          startupProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 5, failureThreshold: 720 }
          # It restarts a process whose node has stopped, and needs no majority.
          livenessProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 10, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /health/ready, port: http }, periodSeconds: 2, timeoutSeconds: 5 }
          # The service needs a moment to stop sending requests here.
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secret, mountPath: /secret, readOnly: true }
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: backups, mountPath: /backups }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: secret, secret: { secretName: warehouse-raft, defaultMode: 0440 } }
        - { name: tls, secret: { secretName: warehouse-tls, defaultMode: 0440 } }
        - { name: backups, persistentVolumeClaim: { claimName: warehouse-backups } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        # At least six times maxStateSize of appsettings.json, and 1 GiB. Change both together, along with this
        # volume in restore.yaml and the volume for backups above.
        resources: { requests: { storage: 10Gi } }
