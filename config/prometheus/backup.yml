# Prometheus alert rules for backups. List this file under `rule_files`. See docs/operations/backup.md.
# Each cluster is a separate job and is evaluated separately.
groups:
  - name: counterfoil-backup
    rules:
      - alert: BackupOverdueOrNotGood
        # Each node computes this itself, from the schedule in [backup] and `alarm_minutes`.
        expr: max by (job) (counterfoil_condition{name="BackupOverdueOrNotGood"})
        for: 5m
        labels:
          severity: page
        annotations:
          summary: A backup is overdue or failed verification
          description: "Run `counterfoil ctl backup status` to see which backup and why."
      - alert: BackupsUnwatched
        # Nodes without a target export no backup metrics. The second line covers the case that all nodes are down.
        expr: |
          count by (job) (counterfoil_term) unless count by (job) (counterfoil_backup_alarm)
            or absent(counterfoil_backup_alarm) and absent(counterfoil_term)
        for: 15m
        labels:
          severity: page
        annotations:
          summary: No node exports backup metrics
      - alert: BackupWorkFails
        expr: max by (job) (counterfoil_condition{name="BackupWorkFails"})
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: A backup job failed on a node, and none has succeeded since
          description: "Run `counterfoil ctl backup status` to see the last error."
      - alert: BackupTrialLosesEvents
        expr: min by (job) (counterfoil_backup_recovery_rate) < 1
        labels:
          severity: page
        annotations:
          summary: The last test restore did not recover every event
          description: "Run `counterfoil backup verify` to find the corrupt data and the newest restorable point."
      - alert: BackupTargetUnhealthy
        expr: max without (name, node) (counterfoil_condition{name="BackupTargetUnhealthy"})
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} finds a target of the backups damaged or unreachable"
          description: "Run `counterfoil ctl backup status` against this node to see the cause."
