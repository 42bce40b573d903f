# Unit tests for the rules in ../archive.yml. Run them with `config/prometheus/check`.
rule_files: [../archive.yml]
evaluation_interval: 15s
tests:
  - name: "Uploads stop, and one node has just restarted. Another cluster uploads each volume within minutes."
    interval: 1m
    input_series:
      - {series: 'counterfoil_archive_lag_seconds{job="counterfoil", instance="node1:7600"}', values: "0+60x30"}
      - {series: 'counterfoil_archive_lag_seconds{job="counterfoil", instance="node2:7600"}', values: "0+60x14 0+60x15"}
      - {series: 'counterfoil_archive_lag_seconds{job="other", instance="other1:7600"}', values: "0+60x9 0+60x9 0+60x9"}
      - {series: 'counterfoil_condition{job="counterfoil", instance="node1:7600", name="ArchiveBehind", node=""}', values: "_x16 1+0x14"}
    alert_rule_test:
      - {eval_time: 15m, alertname: ArchiveBehind, exp_alerts: []}
      - eval_time: 20m
        alertname: ArchiveBehind
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "ticket"}
            exp_annotations:
              summary: "A volume of counterfoil has waited 20m 0s for its upload"
              description: "The nodes' disks fill until it is archived. Run `counterfoil ctl archive status` against the leader."
  - name: "One node keeps failing, and another recovers."
    interval: 1m
    input_series:
      - {series: 'counterfoil_condition{job="counterfoil", instance="node1:7600", name="ArchiveFails", node=""}', values: "1+0x20"}
      - {series: 'counterfoil_condition{job="counterfoil", instance="node2:7600", name="ArchiveFails", node=""}', values: "1+0x10 stale 1+0x9"}
    alert_rule_test:
      - {eval_time: 14m, alertname: ArchiveFails, exp_alerts: []}
      - eval_time: 16m
        alertname: ArchiveFails
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              summary: "node1:7600 cannot upload or prune archived history"
              description: "Run `counterfoil ctl archive status` against this node to see the cause."
  - name: "Reads keep failing on one node, and fail once on another."
    interval: 1m
    input_series:
      - {series: 'counterfoil_archive_read_failures_total{job="counterfoil", instance="node1:7600"}', values: "0+3x20"}
      - {series: 'counterfoil_archive_read_failures_total{job="counterfoil", instance="node2:7600"}', values: "0 1+0x19"}
    alert_rule_test:
      - {eval_time: 9m, alertname: ArchiveReadsFail, exp_alerts: []}
      - eval_time: 12m
        alertname: ArchiveReadsFail
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              summary: "node1:7600 cannot read archived history"
              description: "Run `counterfoil ctl archive status` against this node to see the cause."
  - name: "One node finds a target of the archive damaged or unreachable, and another has repaired its damage."
    interval: 1m
    input_series:
      - {series: 'counterfoil_condition{job="counterfoil", instance="node1:7600", name="ArchiveTargetUnhealthy", node=""}', values: "1+0x40"}
      - {series: 'counterfoil_condition{job="counterfoil", instance="node2:7600", name="ArchiveTargetUnhealthy", node=""}', values: "1+0x5 stale"}
    alert_rule_test:
      - {eval_time: 29m, alertname: ArchiveTargetUnhealthy, exp_alerts: []}
      - eval_time: 31m
        alertname: ArchiveTargetUnhealthy
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              summary: "node1:7600 finds a target of the archive damaged or unreachable"
              description: "Run `counterfoil ctl archive status` against this node to see the cause."
  - name: "One node finds archived history without an intact copy, and another has repaired its damage."
    interval: 1m
    input_series:
      - {series: 'counterfoil_condition{job="counterfoil", instance="node1:7600", name="ArchiveLosesEvents", node=""}', values: "1+0x40"}
      - {series: 'counterfoil_condition{job="counterfoil", instance="node2:7600", name="ArchiveLosesEvents", node=""}', values: "1+0x5 stale"}
    alert_rule_test:
      - {eval_time: 14m, alertname: ArchiveLosesEvents, exp_alerts: []}
      - eval_time: 16m
        alertname: ArchiveLosesEvents
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "page"}
            exp_annotations:
              summary: "node1:7600 finds archived history without an intact copy"
              description: "Run `counterfoil ctl archive status` against this node to see the cause."
