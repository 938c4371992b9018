# The service on three nodes with a volume each, for Kubernetes 1.30 or later.
#
# 1. Build the image, push it to your registry, and write its name below. Use the Dockerfile of the template, or:
#      dotnet publish --target:PublishContainer --property:ContainerRepository=warehouse --property:ContainerImageTag=1
# 2. kubectl create secret generic warehouse-raft --from-literal=secret="$(openssl rand -hex 32)" \
#      --from-literal=operator-token="$(openssl rand -hex 32)"
# 3. kubectl apply --filename kubernetes.yaml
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
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: warehouse
spec:
  # Two of three nodes are a majority.
  maxUnavailable: 1
  selector: { matchLabels: { app: warehouse } }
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
      securityContext: { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654 }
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
            # The pod's name may not resolve yet when it starts.
            - --raft:hocon=akka.remote.dot-netty.tcp{hostname="0.0.0.0",public-hostname="warehouse-$(INDEX).warehouse-nodes"}
            - --raft:dataFolder=/data
            - --raft:secret:file=/secret/secret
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
          # The web server starts when the node has read its disk, which can take minutes.
          startupProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 5, failureThreshold: 120 }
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
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: secret, secret: { secretName: warehouse-raft, defaultMode: 0440 } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 5Gi } }
