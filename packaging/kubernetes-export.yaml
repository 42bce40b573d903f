# An exporter to PostgreSQL for the cluster in kubernetes.yaml. See docs/operations/kubernetes.md.
apiVersion: apps/v1
kind: Deployment
metadata: {name: counterfoil-export, namespace: counterfoil}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: counterfoil-export}
  template:
    metadata:
      labels: {app.kubernetes.io/name: counterfoil-export, counterfoil-client: "true"}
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
        - name: counterfoil-export
          image: counterfoil:latest
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
          args: [export, postgres, --metrics-listen, "0.0.0.0:7600"]
          env:
            - {name: COUNTERFOIL_ENDPOINT, value: "ledger.counterfoil.svc:7400"}
            - {name: COUNTERFOIL_CA_FILE, value: /certificates/node-ca.pem}
            - {name: COUNTERFOIL_CERTIFICATE_FILE, value: /certificates/exporter.pem}
            - {name: COUNTERFOIL_KEY_FILE, value: /certificates/exporter-key.pem}
            - name: COUNTERFOIL_POSTGRES_URL
              valueFrom: {secretKeyRef: {name: counterfoil-export, key: url}}
          ports: [{name: metrics, containerPort: 7600}]
          readinessProbe: {httpGet: {path: /metrics, port: metrics}, periodSeconds: 2}
          volumeMounts:
            - {name: certificates, mountPath: /certificates, readOnly: true}
      volumes:
        - name: certificates
          secret: {secretName: counterfoil-export-tls, defaultMode: 0440}
