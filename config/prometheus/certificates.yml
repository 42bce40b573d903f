# Alert rules for certificates, for Prometheus: name this file under `rule_files`. See docs/operations/cluster.md.
groups:
  - name: counterfoil-certificates
    rules:
      - alert: CertificateExpires
        # Nodes without certificates show no figure.
        expr: counterfoil_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} expires within two weeks"
          description: Put a new one in its place; the node uses it within seconds.
