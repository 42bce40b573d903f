# Unit tests for the rules in ../backup.yml. Run them with `config/prometheus/check`.
rule_files: [../backup.yml]
evaluation_interval: 15s
tests:
  - name: "Every node reports that a backup is overdue."
    interval: 1m
    input_series:
      - {series: 'counterfoil_backup_alarm{job="counterfoil", instance="node1:7600"}', values: "0 1+0x9"}
      - {series: 'counterfoil_backup_alarm{job="counterfoil", instance="node2:7600"}', values: "0 1+0x9"}
      - {series: 'counterfoil_backup_alarm{job="counterfoil", instance="node3:7600"}', values: "0 1+0x9"}
      - {series: 'counterfoil_condition{job="counterfoil", instance="node1:7600", name="BackupOverdueOrNotGood", node=""}', values: "_ 1+0x9"}
      - {series: 'counterfoil_condition{job="counterfoil", instance="node2:7600", name="BackupOverdueOrNotGood", node=""}', values: "_ 1+0x9"}
      - {series: 'counterfoil_condition{job="counterfoil", instance="node3:7600", name="BackupOverdueOrNotGood", node=""}', values: "_ 1+0x9"}
    alert_rule_test:
      - {eval_time: 5m, alertname: BackupOverdueOrNotGood, exp_alerts: []}
      - eval_time: 7m
        alertname: BackupOverdueOrNotGood
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "page"}
            exp_annotations:
              summary: "A backup is overdue or failed verification"
              description: "Run `counterfoil ctl backup status` to see which backup and why."
      - {eval_time: 7m, alertname: BackupsUnwatched, exp_alerts: []}
  - name: "All nodes are down."
    interval: 5m
    input_series:
      - {series: 'up{job="counterfoil", instance="node1:7600"}', values: "0+0x9"}
    alert_rule_test:
      - {eval_time: 10m, alertname: BackupsUnwatched, exp_alerts: []}
      - eval_time: 20m
        alertname: BackupsUnwatched
        exp_alerts:
          - exp_labels: {severity: "page"}
            exp_annotations:
              summary: "No node exports backup metrics"
  - name: "One of two clusters has no target; the other cluster's backups do not mask it."
    interval: 5m
    input_series:
      - {series: 'counterfoil_term{job="counterfoil", instance="node1:7600"}', values: "1+0x9"}
      - {series: 'counterfoil_backup_alarm{job="counterfoil", instance="node1:7600"}', values: "0+0x9"}
      - {series: 'counterfoil_term{job="other", instance="other1:7600"}', values: "1+0x9"}
    alert_rule_test:
      - {eval_time: 10m, alertname: BackupsUnwatched, exp_alerts: []}
      - eval_time: 20m
        alertname: BackupsUnwatched
        exp_alerts:
          - exp_labels: {job: "other", severity: "page"}
            exp_annotations:
              summary: "No node exports backup metrics"
  - name: "Backup jobs fail repeatedly on one node."
    interval: 5m
    input_series:
      - {series: 'counterfoil_condition{job="counterfoil", instance="node1:7600", name="BackupWorkFails", node=""}', values: "_ 1+0x11"}
    alert_rule_test:
      - {eval_time: 30m, alertname: BackupWorkFails, exp_alerts: []}
      - eval_time: 40m
        alertname: BackupWorkFails
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "ticket"}
            exp_annotations:
              summary: "A backup job failed on a node, and none has succeeded since"
              description: "Run `counterfoil ctl backup status` to see the last error."
  - name: "A test restore recovered 99% of the events."
    interval: 1m
    input_series:
      - {series: 'counterfoil_backup_recovery_rate{job="counterfoil", instance="node1:7600"}', values: "1 0.99+0x5"}
      - {series: 'counterfoil_backup_recovery_rate{job="counterfoil", instance="node2:7600"}', values: "1+0x6"}
      - {series: 'counterfoil_backup_recovery_rate{job="counterfoil", instance="node3:7600"}', values: "1+0x6"}
    alert_rule_test:
      - {eval_time: 0s, alertname: BackupTrialLosesEvents, exp_alerts: []}
      - eval_time: 1m
        alertname: BackupTrialLosesEvents
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "page"}
            exp_annotations:
              summary: "The last test restore did not recover every event"
              description: "Run `counterfoil backup verify` to find the corrupt data and the newest restorable point."
  - name: "One node finds a target of the backups damaged or unreachable, and another has repaired its damage."
    interval: 1m
    input_series:
      - {series: 'counterfoil_condition{job="counterfoil", instance="node1:7600", name="BackupTargetUnhealthy", node=""}', values: "1+0x40"}
      - {series: 'counterfoil_condition{job="counterfoil", instance="node2:7600", name="BackupTargetUnhealthy", node=""}', values: "1+0x5 stale"}
    alert_rule_test:
      - {eval_time: 29m, alertname: BackupTargetUnhealthy, exp_alerts: []}
      - eval_time: 31m
        alertname: BackupTargetUnhealthy
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              summary: "node1:7600 finds a target of the backups damaged or unreachable"
              description: "Run `counterfoil ctl backup status` against this node to see the cause."
