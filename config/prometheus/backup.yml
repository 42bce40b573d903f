# Alert rules for backups, for Prometheus: name this file under `rule_files`. See docs/operations/backup.md.
# Each cluster is a job of its own, and is judged by itself.
groups:
  - name: counterfoil-backup
    rules:
      - alert: BackupOverdueOrNotGood
        # By the schedule in [backup] and `alarm_minutes`; every node says so by itself.
        expr: max by (job) (counterfoil_backup_alarm) == 1
        for: 5m
        labels:
          severity: page
        annotations:
          summary: A backup is overdue, or was found not to be good
          description: "`counterfoil ctl backup status` says which and why."
      - alert: BackupsUnwatched
        # Nodes without a target show none of the figures. The second line is for when no node answers at all.
        expr: |
          count by (job) (counterfoil_term) unless count by (job) (counterfoil_backup_alarm)
            or absent(counterfoil_backup_alarm) and absent(counterfoil_term)
        for: 15m
        labels:
          severity: page
        annotations:
          summary: No node says anything about backups
      - alert: BackupWorkFails
        expr: max by (job) (counterfoil_backup_failed) == 1
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: The last work with backups failed on a node, and nothing has succeeded since
          description: "`counterfoil ctl backup status` says what went wrong last."
      - alert: BackupTrialLosesEvents
        expr: min by (job) (counterfoil_backup_recovery_rate) < 1
        labels:
          severity: page
        annotations:
          summary: Not every event could be given back at the last restore on trial
          description: "`counterfoil backup verify` names what is damaged, and the newest point that can be restored."
