# Prometheus alert rules for the archive. List this file under `rule_files`. See docs/operations/archive.md.
# A cluster without an archive exports none of these metrics. The alerts for a filling disk are in cluster.yml.
groups:
  - name: counterfoil-archive
    rules:
      - alert: ArchiveBehind
        # Each node counts the lag from its own start at the earliest, so the largest value is the most accurate.
        expr: max by (job) (counterfoil_archive_lag_seconds and on (job, instance) counterfoil_condition{name="ArchiveBehind"})
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "A volume of {{ $labels.job }} has waited {{ $value | humanizeDuration }} for its upload"
          description: "The nodes' disks fill until it is archived. Run `counterfoil ctl archive status` against the leader."
      - alert: ArchiveFails
        expr: max without (name, node) (counterfoil_condition{name="ArchiveFails"})
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} cannot upload or prune archived history"
          description: "Run `counterfoil ctl archive status` against this node to see the cause."
      - alert: ArchiveReadsFail
        expr: rate(counterfoil_archive_read_failures_total[5m]) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} cannot read archived history"
          description: "Run `counterfoil ctl archive status` against this node to see the cause."
      - alert: ArchiveTargetUnhealthy
        expr: max without (name, node) (counterfoil_condition{name="ArchiveTargetUnhealthy"})
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} finds a target of the archive damaged or unreachable"
          description: "Run `counterfoil ctl archive status` against this node to see the cause."
      - alert: ArchiveLosesEvents
        expr: max without (name, node) (counterfoil_condition{name="ArchiveLosesEvents"})
        for: 15m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} finds archived history without an intact copy"
          description: "Run `counterfoil ctl archive status` against this node to see the cause."
