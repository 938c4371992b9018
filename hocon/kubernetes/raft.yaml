# Three nodes with a volume each, TLS and tokens.
#
# 1. Write their files. After --also-named are the names that clients use; add that of an ingress if you have one.
#      raft init --with-certificates --out cluster --also-named raft-clients,raft-clients.default.svc,localhost \
#        --nodes raft-0=raft-0.raft,raft-1=raft-1.raft,raft-2=raft-2.raft
# 2. Upload what the nodes need. certificates/ca.key and the tokens stay on your machine.
#      cd cluster
#      kubectl create secret generic raft-config $(printf -- '--from-file=%s ' *.conf secret tokens)
#      kubectl create secret generic raft-certificates \
#        $(printf -- '--from-file=%s ' certificates/ca.pem certificates/raft-*)
# 3. Build the image of hocon/docker/Dockerfile, push it to your registry, and write its name below. For a cluster on
#    this machine: kind load docker-image raft-host:0.9.0, or minikube image load raft-host:0.9.0
# 4. kubectl apply --filename raft.yaml
# 5. Bootstrap the cluster, once. Until then the pods are not ready, so the tunnel goes to a pod. Never put this
#    step into a Job or a hook: it would found an empty cluster whenever the volumes are lost.
#      kubectl port-forward pod/raft-0 8001
#      raft bootstrap --nodes https://localhost:8001 --ca certificates/ca.pem --token-file admin.token
#
# Pods use https://raft-clients:8001, with ca.pem and a token. From your machine, through a tunnel to one node:
#      kubectl port-forward service/raft-clients 8001
#      raft status --nodes https://localhost:8001 --ca certificates/ca.pem --token-file admin.token
#
# Do not apply a change or restart the pods while one is down, which raft status reports as no-spare-voter. A rollout
# ignores the disruption budget, so it would stop a second pod, and the third alone cannot serve.
apiVersion: v1
kind: Service
metadata:
  name: raft
  labels: { app: raft }
spec:
  clusterIP: None
  # For the nodes only. They must find each other before they are ready: they need a leader to be ready.
  publishNotReadyAddresses: true
  selector: { app: raft }
  ports:
    - { name: clients, port: 8001 }
    - { name: peers, port: 9001 }
---
apiVersion: v1
kind: Service
metadata:
  name: raft-clients
  labels: { app: raft }
spec:
  # For clients: only nodes that are ready.
  selector: { app: raft }
  ports:
    - { name: clients, port: 8001 }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raft
spec:
  # Only the nodes may reach the peers' port.
  podSelector: { matchLabels: { app: raft } }
  ingress:
    - ports: [{ port: clients }]
    - ports: [{ port: peers }]
      from: [{ podSelector: { matchLabels: { app: raft } } }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft
spec:
  # Two of three nodes are a majority.
  maxUnavailable: 1
  selector: { matchLabels: { app: raft } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
spec:
  serviceName: raft
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: raft } }
  template:
    metadata:
      labels: { app: raft }
    spec:
      terminationGracePeriodSeconds: 15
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
              podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: raft } } }
      containers:
        - name: node
          image: raft-host:0.9.0
          args:
            - node
            - --config=/config/$(NODE).conf
            - --data=/data
            - --set=raft.host.peers.host=0.0.0.0
            # Pods that return with empty volumes wait, and do not bootstrap a new cluster.
            - --set=raft.founders=none
            # A volume needs six times this size, and 1 GiB. Change both together.
            - --set=raft.max-state-size=1536MiB
            - --json
          env:
            - { name: NODE, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          ports:
            - { name: clients, containerPort: 8001 }
            - { name: peers, containerPort: 9001 }
          # A node that reads a long journal is neither live nor ready yet.
          startupProbe: { httpGet: { path: /health/live, port: clients, scheme: HTTPS }, periodSeconds: 5, failureThreshold: 720 }
          livenessProbe: { httpGet: { path: /health/live, port: clients, scheme: HTTPS }, periodSeconds: 10, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /health/ready, port: clients, scheme: HTTPS }, periodSeconds: 2 }
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /config, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          projected:
            defaultMode: 0440
            sources:
              - secret: { name: raft-config }
              - secret:
                  name: raft-certificates
                  items:
                    - { key: ca.pem, path: certificates/ca.pem }
                    - { key: raft-0.pem, path: certificates/raft-0.pem }
                    - { key: raft-0.key, path: certificates/raft-0.key }
                    - { key: raft-1.pem, path: certificates/raft-1.pem }
                    - { key: raft-1.key, path: certificates/raft-1.key }
                    - { key: raft-2.pem, path: certificates/raft-2.pem }
                    - { key: raft-2.key, path: certificates/raft-2.key }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
