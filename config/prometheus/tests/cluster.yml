# What the rules in ../cluster.yml say, and when: `config/prometheus/check` runs this.
rule_files: [../cluster.yml]
evaluation_interval: 15s
tests:
  - name: "Nobody leads for ten seconds; then somebody does."
    interval: 5s
    input_series:
      - {series: 'counterfoil_leaderless_now_seconds{job="counterfoil", instance="node1:7600"}', values: "0 5 10 15 0 0 0"}
      - {series: 'counterfoil_leaderless_now_seconds{job="counterfoil", instance="node2:7600"}', values: "0 5 10 15 0 0 0"}
      - {series: 'counterfoil_leaderless_now_seconds{job="counterfoil", instance="node3:7600"}', values: "0 5 10 15 0 0 0"}
    alert_rule_test:
      - {eval_time: 0s, alertname: NoLeader, exp_alerts: []}
      - eval_time: 15s
        alertname: NoLeader
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "page"}
            exp_annotations:
              description: "`counterfoil ctl cluster status` on any node says who is missing."
              summary: "counterfoil has no leader: nobody can trade"
      - {eval_time: 30s, alertname: NoLeader, exp_alerts: []}
      - {eval_time: 15s, alertname: NodeWithoutLeader, exp_alerts: []}
  - name: "One node is cut off, and the others have a leader."
    interval: 10s
    input_series:
      - {series: 'counterfoil_leaderless_now_seconds{job="counterfoil", instance="node1:7600"}', values: "0+0x6"}
      - {series: 'counterfoil_leaderless_now_seconds{job="counterfoil", instance="node2:7600"}', values: "0+0x6"}
      - {series: 'counterfoil_leaderless_now_seconds{job="counterfoil", instance="node3:7600"}', values: "0 10 20 30 40 50 60"}
    alert_rule_test:
      - {eval_time: 10s, alertname: NodeWithoutLeader, exp_alerts: []}
      - eval_time: 30s
        alertname: NodeWithoutLeader
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node3:7600", severity: "ticket"}
            exp_annotations:
              summary: "node3:7600 hears of no leader, and the others do: it is cut off"
      - {eval_time: 30s, alertname: NoLeader, exp_alerts: []}
  - name: "Two nodes of three stop, and then the last one."
    interval: 15s
    input_series:
      - {series: 'up{job="counterfoil", instance="node1:7600"}', values: "1 1 1 1 1 1 1 1 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0"}
      - {series: 'up{job="counterfoil", instance="node2:7600"}', values: "1 1 0+0x27"}
      - {series: 'up{job="counterfoil", instance="node3:7600"}', values: "1 1 0+0x27"}
      - {series: 'counterfoil_copies_wanted{job="counterfoil", instance="node1:7600"}', values: "3 3 3 3 3 3 3 3 stale"}
    alert_rule_test:
      - {eval_time: 15s, alertname: NoMajority, exp_alerts: []}
      - eval_time: 75s
        alertname: NoMajority
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "page"}
            exp_annotations:
              description: "Start the others. Only if they are gone for ever, docs/operations/cluster.md says how one goes on alone."
              summary: "Too few nodes of counterfoil answer for a majority: 1"
      - eval_time: 7m
        alertname: NoMajority
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "page"}
            exp_annotations:
              description: "Start the others. Only if they are gone for ever, docs/operations/cluster.md says how one goes on alone."
              summary: "Too few nodes of counterfoil answer for a majority: 0"
  - name: "All nodes stay away for hours: the alert stays."
    interval: 5m
    input_series:
      - {series: 'up{job="counterfoil", instance="node1:7600"}', values: "1 0+0x30"}
      - {series: 'counterfoil_copies_wanted{job="counterfoil", instance="node1:7600"}', values: "3 stale"}
    alert_rule_test:
      - eval_time: 2h
        alertname: NoMajority
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "page"}
            exp_annotations:
              description: "Start the others. Only if they are gone for ever, docs/operations/cluster.md says how one goes on alone."
              summary: "Too few nodes of counterfoil answer for a majority: 0"
  - name: "Five members become three, and one of them stops: two are a majority now."
    interval: 1m
    input_series:
      - {series: 'up{job="counterfoil", instance="node1:7600"}', values: "1+0x9"}
      - {series: 'up{job="counterfoil", instance="node2:7600"}', values: "1+0x9"}
      - {series: 'up{job="counterfoil", instance="node3:7600"}', values: "1 1 1 0+0x6"}
      - {series: 'counterfoil_copies_wanted{job="counterfoil", instance="node1:7600"}', values: "5 3+0x8"}
    alert_rule_test:
      - {eval_time: 8m, alertname: NoMajority, exp_alerts: []}
  - name: "One node of three stops: two are a majority."
    interval: 15s
    input_series:
      - {series: 'up{job="counterfoil", instance="node1:7600"}', values: "1+0x9"}
      - {series: 'up{job="counterfoil", instance="node2:7600"}', values: "1+0x9"}
      - {series: 'up{job="counterfoil", instance="node3:7600"}', values: "1 0+0x8"}
      - {series: 'counterfoil_copies_wanted{job="counterfoil", instance="node1:7600"}', values: "3+0x9"}
    alert_rule_test:
      - {eval_time: 2m, alertname: NoMajority, exp_alerts: []}
  - name: "The leader does not hear node 3; node 3 hears nobody, which counts for nothing."
    interval: 10s
    input_series:
      - {series: 'counterfoil_is_leader{job="counterfoil", instance="node1:7600"}', values: "1+0x6"}
      - {series: 'counterfoil_is_leader{job="counterfoil", instance="node3:7600"}', values: "0+0x6"}
      - {series: 'counterfoil_peer_silence_seconds{job="counterfoil", instance="node1:7600", node="2"}', values: "0+0x6"}
      - {series: 'counterfoil_peer_silence_seconds{job="counterfoil", instance="node1:7600", node="3"}', values: "0 10 20 30 40 50 60"}
      - {series: 'counterfoil_peer_silence_seconds{job="counterfoil", instance="node3:7600", node="1"}', values: "0 10 20 30 40 50 60"}
    alert_rule_test:
      - {eval_time: 10s, alertname: MemberSilent, exp_alerts: []}
      - eval_time: 30s
        alertname: MemberSilent
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", node: "3", severity: "page"}
            exp_annotations:
              description: "Until it is back, the cluster bears one failure less."
              summary: "Node 3 of counterfoil was not heard for 30s"
  - name: "A configured node does not come."
    interval: 1m
    input_series:
      - {series: 'counterfoil_absent_nodes{job="counterfoil", instance="node1:7600"}', values: "0 1+0x9"}
      - {series: 'counterfoil_absent_nodes{job="counterfoil", instance="node2:7600"}', values: "0 1+0x9"}
      - {series: 'counterfoil_absent_nodes{job="counterfoil", instance="node3:7600"}', values: "0+0x10"}
    alert_rule_test:
      - {eval_time: 5m, alertname: MemberMissing, exp_alerts: []}
      - eval_time: 7m
        alertname: MemberMissing
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "ticket"}
            exp_annotations:
              description: "`counterfoil ctl cluster status` names them, with the reason."
              summary: "counterfoil misses 1 of its nodes"
  - name: "A copy lags for longer than it takes to catch up."
    interval: 1m
    input_series:
      - {series: 'counterfoil_copies_wanted{job="counterfoil", instance="node1:7600"}', values: "3+0x10"}
      - {series: 'counterfoil_copies_in_sync{job="counterfoil", instance="node1:7600"}', values: "3 2+0x6 3 3 3"}
    alert_rule_test:
      - {eval_time: 5m, alertname: CopiesBehind, exp_alerts: []}
      - eval_time: 7m
        alertname: CopiesBehind
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              description: "Stop no other node until they are."
              summary: "Only 2 copies of the log of counterfoil are in sync"
      - {eval_time: 8m, alertname: CopiesBehind, exp_alerts: []}
  - name: "A node knows what is committed, and does not get to apply it."
    interval: 30s
    input_series:
      - {series: 'counterfoil_log_committed_index{job="counterfoil", instance="node1:7600"}', values: "5000+5000x8"}
      - {series: 'counterfoil_log_applied_index{job="counterfoil", instance="node1:7600"}', values: "5000+1000x8"}
      - {series: 'counterfoil_log_committed_index{job="counterfoil", instance="node2:7600"}', values: "5000+5000x8"}
      - {series: 'counterfoil_log_applied_index{job="counterfoil", instance="node2:7600"}', values: "4990+5000x8"}
    alert_rule_test:
      - {eval_time: 30s, alertname: ApplyingBehind, exp_alerts: []}
      - eval_time: 2m
        alertname: ApplyingBehind
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              summary: "node1:7600 is 16000 entries behind with applying: what it answers is late"
  - name: "The leader changes every few minutes."
    interval: 5m
    input_series:
      - {series: 'counterfoil_leaderless_total{job="counterfoil", instance="node1:7600"}', values: "1+1x12"}
      - {series: 'counterfoil_leaderless_total{job="counterfoil", instance="node2:7600"}', values: "1+1x12"}
      - {series: 'counterfoil_leaderless_total{job="counterfoil", instance="node3:7600"}', values: "1+0x12"}
    alert_rule_test:
      - {eval_time: 15m, alertname: LeaderChangesOften, exp_alerts: []}
      - eval_time: 1h
        alertname: LeaderChangesOften
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "ticket"}
            exp_annotations:
              description: "A busy machine, a slow disk, or a timing in [raft] that is too short for the network."
              summary: "counterfoil was without a leader 12 times within an hour"
  - name: "A node repairs its files, and does not come to an end."
    interval: 1m
    input_series:
      - {series: 'counterfoil_under_repair{job="counterfoil", instance="node1:7600"}', values: "0 1+0x90"}
      - {series: 'counterfoil_under_repair{job="counterfoil", instance="node2:7600"}', values: "0+0x91"}
    alert_rule_test:
      - {eval_time: 0s, alertname: UnderRepair, exp_alerts: []}
      - eval_time: 1m
        alertname: UnderRepair
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              description: "Stop no other node until it is done. Then think of its disk."
              summary: "node1:7600 had damaged files and is under repair, without a vote"
      - {eval_time: 30m, alertname: RepairDoesNotEnd, exp_alerts: []}
      - eval_time: 62m
        alertname: RepairDoesNotEnd
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "page"}
            exp_annotations:
              summary: "node1:7600 is under repair for an hour"
  - name: "A disk has room for minutes."
    interval: 1m
    input_series:
      - {series: 'counterfoil_disk_free_bytes{job="counterfoil", instance="node1:7600"}', values: "4294967296+0x5"}
      - {series: 'counterfoil_disk_free_bytes{job="counterfoil", instance="node2:7600"}', values: "107374182400+0x5"}
    alert_rule_test:
      - {eval_time: 0s, alertname: DiskNearlyFull, exp_alerts: []}
      - eval_time: 2m
        alertname: DiskNearlyFull
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "page"}
            exp_annotations:
              summary: "The disk of node1:7600 has 4GiB left"
  - name: "A disk of 100 GB loses two an hour, another one a tenth of that."
    interval: 2m
    input_series:
      - {series: 'counterfoil_disk_free_bytes{job="counterfoil", instance="node1:7600"}', values: "100000000000-66666667x240"}
      - {series: 'counterfoil_disk_free_bytes{job="counterfoil", instance="node2:7600"}', values: "100000000000-6666667x240"}
    alert_rule_test:
      - {eval_time: 2h, alertname: DiskFillsUp, exp_alerts: []}
      - eval_time: 8h
        alertname: DiskFillsUp
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              summary: "The disk of node1:7600 is full within three days, if it goes on like this"
  - name: "Each sync takes a tenth of a second."
    interval: 1m
    input_series:
      - {series: 'counterfoil_log_syncs_total{job="counterfoil", instance="node1:7600"}', values: "0+600x15"}
      - {series: 'counterfoil_log_sync_seconds_total{job="counterfoil", instance="node1:7600"}', values: "0+60x15"}
      - {series: 'counterfoil_log_syncs_total{job="counterfoil", instance="node2:7600"}', values: "0+600x15"}
      - {series: 'counterfoil_log_sync_seconds_total{job="counterfoil", instance="node2:7600"}', values: "0+1x15"}
    alert_rule_test:
      - {eval_time: 4m, alertname: DiskSlow, exp_alerts: []}
      - eval_time: 10m
        alertname: DiskSlow
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", severity: "ticket"}
            exp_annotations:
              summary: "A sync of the log takes 100ms on node1:7600"
  - name: "A node that is overloaded refuses some calls; that callers ask for what is not there is no fault."
    interval: 1m
    input_series:
      - {series: 'counterfoil_calls_total{job="counterfoil", instance="node1:7600", method="CommandService/Execute", code="OK"}', values: "0+900x15"}
      - {series: 'counterfoil_calls_total{job="counterfoil", instance="node1:7600", method="CommandService/Execute", code="ResourceExhausted"}', values: "0+50x15"}
      - {series: 'counterfoil_calls_total{job="counterfoil", instance="node1:7600", method="QueryService/GetOrder", code="NotFound"}', values: "0+50x15"}
    alert_rule_test:
      - {eval_time: 4m, alertname: CallsFail, exp_alerts: []}
      - eval_time: 10m
        alertname: CallsFail
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "page"}
            exp_annotations:
              summary: "5% of the calls to counterfoil fail"
  - name: "Callers alone are at fault."
    interval: 1m
    input_series:
      - {series: 'counterfoil_calls_total{job="counterfoil", instance="node1:7600", method="QueryService/GetOrder", code="OK"}', values: "0+500x15"}
      - {series: 'counterfoil_calls_total{job="counterfoil", instance="node1:7600", method="QueryService/GetOrder", code="NotFound"}', values: "0+500x15"}
      - {series: 'counterfoil_calls_total{job="counterfoil", instance="node1:7600", method="QueryService/GetOrder", code="Unavailable"}', values: "0+0x15"}
    alert_rule_test:
      - {eval_time: 10m, alertname: CallsFail, exp_alerts: []}
  - name: "Two commands of a hundred take between half a second and a second."
    interval: 1m
    input_series:
      - {series: 'counterfoil_command_seconds_bucket{job="counterfoil", instance="node1:7600", le="0.5"}', values: "0+980x15"}
      - {series: 'counterfoil_command_seconds_bucket{job="counterfoil", instance="node1:7600", le="1.0"}', values: "0+1000x15"}
      - {series: 'counterfoil_command_seconds_bucket{job="counterfoil", instance="node1:7600", le="+Inf"}', values: "0+1000x15"}
    alert_rule_test:
      - {eval_time: 4m, alertname: CommandsSlow, exp_alerts: []}
      - eval_time: 10m
        alertname: CommandsSlow
        exp_alerts:
          - exp_labels: {job: "counterfoil", severity: "ticket"}
            exp_annotations:
              summary: "One command of a hundred waits 750ms or longer on counterfoil"
  - name: "Nearly all connections are taken."
    interval: 1m
    input_series:
      - {series: 'counterfoil_in_use{job="counterfoil", instance="node1:7600", of="connections"}', values: "900+0x15"}
      - {series: 'counterfoil_in_use_max{job="counterfoil", instance="node1:7600", of="connections"}', values: "1024+0x15"}
      - {series: 'counterfoil_in_use{job="counterfoil", instance="node1:7600", of="calls"}', values: "900+0x15"}
      - {series: 'counterfoil_in_use_max{job="counterfoil", instance="node1:7600", of="calls"}', values: "16384+0x15"}
    alert_rule_test:
      - {eval_time: 4m, alertname: NearlyFull, exp_alerts: []}
      - eval_time: 6m
        alertname: NearlyFull
        exp_alerts:
          - exp_labels: {job: "counterfoil", instance: "node1:7600", of: "connections", severity: "ticket"}
            exp_annotations:
              description: "Who comes when all are taken is refused, or waits."
              summary: "87.89% of the places for connections on node1:7600 are taken"
