# A FIX gateway for the cluster in kubernetes.yaml. See docs/operations/kubernetes.md.
apiVersion: v1
kind: ConfigMap
metadata: {name: counterfoil-fix, namespace: counterfoil}
data:
  fix.toml: |
    listen = "0.0.0.0:9878"
    metrics_listen = "0.0.0.0:9879"
    store_dir = "/data/fix"
    [cluster]
    endpoints = ["ledger.counterfoil.svc:7400"]
    ca_file = "/certificates/node-ca.pem"
    [tls]
    certificate_file = "/certificates/fix.pem"
    key_file = "/certificates/fix-key.pem"
    client_ca_file = "/certificates/client-ca.pem"
    [[session]]
    comp_id = "MARKETDATA"
    # The session logs on with a token of this principal.
    principal = "marketdata"
    kind = "market_data"
---
apiVersion: v1
kind: Service
metadata: {name: fix, namespace: counterfoil}
spec:
  selector: {app.kubernetes.io/name: counterfoil-fix}
  ports: [{name: fix, port: 9878}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: counterfoil-fix, namespace: counterfoil}
spec:
  serviceName: fix
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: counterfoil-fix}
  template:
    metadata:
      labels: {app.kubernetes.io/name: counterfoil-fix, counterfoil-client: "true"}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: counterfoil-fix
          image: counterfoil:latest
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
          args: [fix, --config, /etc/counterfoil/fix.toml]
          ports:
            - {name: fix, containerPort: 9878}
            - {name: metrics, containerPort: 9879}
          readinessProbe: {httpGet: {path: /metrics, port: metrics}, periodSeconds: 2}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/counterfoil, readOnly: true}
            - {name: certificates, mountPath: /certificates, readOnly: true}
      volumes:
        - name: config
          configMap: {name: counterfoil-fix}
        - name: certificates
          secret: {secretName: counterfoil-fix-tls, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: counterfoil-fix, namespace: counterfoil}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: counterfoil-fix}
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {counterfoil-client: "true"}
      ports: [{port: fix}]
    - ports: [{port: metrics}]
