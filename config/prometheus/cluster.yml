# Alert rules for the cluster, for Prometheus: name this file under `rule_files`. See docs/operations/monitoring.md.
# All nodes of one cluster are targets of one job. What pages somebody stops clients, or will soon.
groups:
  - name: counterfoil-cluster
    rules:
      - alert: NoLeader
        # Every node that answers says so.
        expr: min by (job) (counterfoil_leaderless_now_seconds) > 5
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.job }} has no leader: nobody can trade"
          description: "`counterfoil ctl cluster status` on any node says who is missing."
      - alert: NoMajority
        # When no node answers there is only the past that says how many there are.
        expr: |
          sum by (job) (up) <= on (job) (
            max by (job) (counterfoil_copies_wanted) or max by (job) (last_over_time(counterfoil_copies_wanted[1d]))
          ) / 2
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "Too few nodes of {{ $labels.job }} answer for a majority: {{ $value }}"
          description: Start the others. Only if they are gone for ever, docs/operations/cluster.md says how one goes on alone.
      - alert: NodeWithoutLeader
        # The others have one, or NoLeader would say so.
        expr: |
          counterfoil_leaderless_now_seconds > 15
            unless on (job) min by (job) (counterfoil_leaderless_now_seconds) > 5
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} hears of no leader, and the others do: it is cut off"
      - alert: MemberSilent
        # As the leader hears it: who is cut off hears nobody.
        expr: counterfoil_peer_silence_seconds > 15 and on (job, instance) counterfoil_is_leader == 1
        labels:
          severity: page
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.job }} was not heard for {{ $value | humanizeDuration }}"
          description: Until it is back, the cluster bears one failure less.
      - alert: MemberMissing
        expr: max by (job) (counterfoil_absent_nodes) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.job }} misses {{ $value }} of its nodes"
          description: "`counterfoil ctl cluster status` names them, with the reason."
      - alert: CopiesBehind
        # The leader alone tells the first.
        expr: counterfoil_copies_in_sync < counterfoil_copies_wanted
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Only {{ $value }} copies of the log of {{ $labels.job }} are in sync"
          description: Stop no other node until they are.
      - alert: ApplyingBehind
        expr: counterfoil_log_committed_index - counterfoil_log_applied_index > 1000
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind with applying: what it answers is late"
      - alert: LeaderChangesOften
        expr: max by (job) (increase(counterfoil_leaderless_total[1h])) > 5
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.job }} was without a leader {{ $value | humanize }} times within an hour"
          description: A busy machine, a slow disk, or a timing in [raft] that is too short for the network.
      - alert: UnderRepair
        expr: counterfoil_under_repair == 1
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} had damaged files and is under repair, without a vote"
          description: Stop no other node until it is done. Then think of its disk.
      - alert: RepairDoesNotEnd
        expr: counterfoil_under_repair == 1
        for: 1h
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} is under repair for an hour"
  - name: counterfoil-machine
    rules:
      - alert: DiskNearlyFull
        # A node that cannot write stops.
        expr: counterfoil_disk_free_bytes < 5 * 2 ^ 30
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left"
      - alert: DiskFillsUp
        # A new cluster writes much at once, which says nothing: the figures of three hours have to be there.
        expr: predict_linear(counterfoil_disk_free_bytes[6h], 3 * 86400) < 0 and counterfoil_disk_free_bytes offset 3h
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: "The disk of {{ $labels.instance }} is full within three days, if it goes on like this"
      - alert: DiskSlow
        # Every acknowledged command waits for a sync.
        expr: rate(counterfoil_log_sync_seconds_total[5m]) / rate(counterfoil_log_syncs_total[5m]) > 0.05
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "A sync of the log takes {{ $value | humanizeDuration }} on {{ $labels.instance }}"
  - name: counterfoil-service
    rules:
      - alert: CallsFail
        # By the node's fault, not by that of who called.
        expr: |
          sum by (job) (rate(counterfoil_calls_total{code=~"Unavailable|ResourceExhausted|DeadlineExceeded|Internal|Unknown|DataLoss"}[5m]))
            / sum by (job) (rate(counterfoil_calls_total[5m])) > 0.01
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ $labels.job }} fail"
      - alert: CommandsSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(counterfoil_command_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "One command of a hundred waits {{ $value | humanizeDuration }} or longer on {{ $labels.job }}"
      - alert: NearlyFull
        expr: counterfoil_in_use / counterfoil_in_use_max > 0.8
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value | humanizePercentage }} of the places for {{ $labels.of }} on {{ $labels.instance }} are taken"
          description: Who comes when all are taken is refused, or waits.
