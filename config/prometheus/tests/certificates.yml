# Unit tests for the rules in ../certificates.yml. Run them with `config/prometheus/check`.
rule_files: [../certificates.yml]
evaluation_interval: 15s
tests:
  - name: "One certificate expires after 13 days, and another after 90."
    interval: 1h
    input_series:
      - {series: 'counterfoil_certificate_expiry_timestamp_seconds{job="counterfoil", instance="node1:7600", file="/etc/node.pem"}', values: "1123200+0x5"}
      - {series: 'counterfoil_certificate_expiry_timestamp_seconds{job="counterfoil", instance="node2:7600", file="/etc/node.pem"}', values: "7776000+0x5"}
    alert_rule_test:
      - eval_time: 1h
        alertname: CertificateExpires
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", file: "/etc/node.pem", severity: "ticket"}
            exp_annotations:
              description: "Replace the file. The node reloads it within seconds."
              summary: "/etc/node.pem on node1:7600 expires within two weeks"
