# Three nodes of Counterfoil. See docs/operations/kubernetes.md.
apiVersion: v1
kind: Namespace
metadata:
  name: counterfoil
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: counterfoil, namespace: counterfoil}
data:
  node.toml: |
    [node]
    data_dir = "/data/node"
    client_listen = "0.0.0.0:7400"
    raft_listen = "0.0.0.0:7500"
    [telemetry]
    metrics_listen = "0.0.0.0:7600"
    [console]
    listen = "0.0.0.0:7700"
    # As open as the clients' address, until there are certificates.
    unprotected = true
    [cluster]
    name = "counterfoil"
    auto_replace = true
    [[cluster.members]]
    id = 1
    client_endpoint = "counterfoil-0.nodes.counterfoil.svc:7400"
    raft_endpoint = "counterfoil-0.nodes.counterfoil.svc:7500"
    [[cluster.members]]
    id = 2
    client_endpoint = "counterfoil-1.nodes.counterfoil.svc:7400"
    raft_endpoint = "counterfoil-1.nodes.counterfoil.svc:7500"
    [[cluster.members]]
    id = 3
    client_endpoint = "counterfoil-2.nodes.counterfoil.svc:7400"
    raft_endpoint = "counterfoil-2.nodes.counterfoil.svc:7500"
---
# A name for each pod.
apiVersion: v1
kind: Service
metadata: {name: nodes, namespace: counterfoil}
spec:
  clusterIP: None
  # No node is ready before it has found the others.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: counterfoil}
  ports:
    - {name: grpc, port: 7400}
    - {name: raft, port: 7500}
    - {name: metrics, port: 7600}
---
# For clients: any node that can serve.
apiVersion: v1
kind: Service
metadata: {name: ledger, namespace: counterfoil}
spec:
  selector: {app.kubernetes.io/name: counterfoil}
  ports:
    - {name: grpc, port: 7400}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: counterfoil, namespace: counterfoil}
spec:
  serviceName: nodes
  replicas: 3
  # The first pod would never be ready alone.
  podManagementPolicy: Parallel
  # Time for a restarted node to catch up before the next one stops.
  minReadySeconds: 15
  selector:
    matchLabels: {app.kubernetes.io/name: counterfoil}
  template:
    metadata:
      labels: {app.kubernetes.io/name: counterfoil}
    spec:
      automountServiceAccountToken: false
      # The variables for a service such as counterfoil-console would be taken for keys of the configuration.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {app.kubernetes.io/name: counterfoil}
      containers:
        - name: counterfoil
          image: counterfoil:latest
          imagePullPolicy: IfNotPresent
          env:
            - name: COUNTERFOIL_NODE_HOST
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # For `kubectl exec … ctl`.
            - {name: COUNTERFOIL_ENDPOINT, value: "127.0.0.1:7400"}
          ports:
            - {name: grpc, containerPort: 7400}
            - {name: raft, containerPort: 7500}
            - {name: metrics, containerPort: 7600}
            - {name: http, containerPort: 7700}
          # A node answers no probe while it loads its state.
          startupProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 2, failureThreshold: 900}
          readinessProbe: {httpGet: {path: /readyz, port: metrics}, periodSeconds: 2}
          livenessProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 10, failureThreshold: 6}
          # No limit for the processor: a throttled leader misses its heartbeats.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/counterfoil, readOnly: true}
      volumes:
        - name: config
          configMap: {name: counterfoil}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: counterfoil, namespace: counterfoil}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: counterfoil}
---
# Without certificates whoever reaches a port may do everything that it offers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: counterfoil, namespace: counterfoil}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: counterfoil}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: counterfoil}
    - from:
        - namespaceSelector:
            matchLabels: {counterfoil-client: "true"}
      ports: [{port: grpc}, {port: http}]
    - ports: [{port: metrics}]
