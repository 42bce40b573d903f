# Prometheus alert rules for certificates. List this file under `rule_files`. See docs/operations/tls.md.
groups:
  - name: counterfoil-certificates
    rules:
      - alert: CertificateExpires
        # Nodes without certificates do not export this metric.
        expr: counterfoil_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} expires within two weeks"
          description: Replace the file. The node reloads it within seconds.
