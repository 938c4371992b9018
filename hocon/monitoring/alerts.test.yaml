rule_files: [alerts.yaml]
evaluation_interval: 5s
tests:
  - name: Three nodes with a leader cause no alert
    interval: 5s
    input_series:
      - { series: 'raft_role{job="raft",group="kv",node="node-1"}', values: "2x60" }
      - { series: 'raft_role{job="raft",group="kv",node="node-2"}', values: "0x60" }
      - { series: 'up{job="raft",instance="node-1"}', values: "1x60" }
      - { series: 'up{job="raft",instance="node-2"}', values: "1x60" }
      - { series: 'up{job="raft",instance="node-3"}', values: "1x60" }
    alert_rule_test:
      - { eval_time: 4m, alertname: RaftNoLeader }
      - { eval_time: 4m, alertname: RaftDown }
      - { eval_time: 4m, alertname: RaftOneFailureFromStop }

  - name: Two nodes know that a member has lost its disk, and one alert has the severity of that problem
    interval: 5s
    input_series:
      - { series: 'raft_problems{job="raft",group="kv",node="node-1",code="disk-lost",severity="critical",member="node-3"}', values: "1x60" }
      - { series: 'raft_problems{job="raft",group="kv",node="node-3",code="disk-lost",severity="critical",member="node-3"}', values: "1x60" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RaftProblem
        exp_alerts:
          - exp_labels: { severity: critical, job: raft, group: kv, code: disk-lost, member: node-3 }
            exp_annotations:
              summary: "kv has the problem disk-lost node-3"
              action: "Run raft status. It says what is wrong, and prints the command that cures it."

  - name: A cluster without a leader, in which one node is down
    interval: 5s
    input_series:
      - { series: 'raft_role{job="raft",group="kv",node="node-1"}', values: "1x60" }
      - { series: 'raft_role{job="raft",group="kv",node="node-2"}', values: "0x60" }
      - { series: 'up{job="raft",instance="node-1"}', values: "1x60" }
      - { series: 'up{job="raft",instance="node-2"}', values: "1x60" }
      - { series: 'up{job="raft",instance="node-3"}', values: "0x60" }
      # Another cluster, which is well.
      - { series: 'raft_role{job="raft-staging",group="kv",node="node-1"}', values: "2x60" }
      - { series: 'up{job="raft-staging",instance="other-1"}', values: "1x60" }
    alert_rule_test:
      - eval_time: 30s
        alertname: RaftNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: raft, group: kv }
            exp_annotations:
              summary: "kv has no leader: no write is committed"
              action: "Run raft status. It names the nodes that are down. Start them."
      - eval_time: 2m
        alertname: RaftOneFailureFromStop
        exp_alerts:
          - exp_labels: { severity: critical, job: raft }
            exp_annotations:
              summary: "Only a bare majority of the nodes is up: one more failure stops all writes"
              action: "Start the nodes that are down, or replace them with raft remove and raft add."

  - name: One node runs and has lost its cluster
    interval: 5s
    input_series:
      - { series: 'etcd_server_is_leader{job="raft",instance="node-1"}', values: "1x60" }
      - { series: 'etcd_server_has_leader{job="raft",instance="node-1"}', values: "1x60" }
      - { series: 'etcd_server_has_leader{job="raft",instance="node-2"}', values: "0x60" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RaftNodeWithoutLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: raft, instance: node-2 }
            exp_annotations:
              summary: "node-2 runs, but does not hear the leader of its cluster"
              action: "Read its log. Check its secret, its certificates and its peer port. If it was removed, stop it."

  - name: The state grows until it is full
    interval: 1m
    input_series:
      - { series: 'raft_state_size_bytes{job="raft",group="kv",node="node-1"}', values: "700x2 900x2 1000x2" }
      - { series: 'raft_state_quota_bytes{job="raft",node="node-1"}', values: "1000x8" }
      - { series: 'raft_state_full{job="raft",group="kv",node="node-1"}', values: "0x5 1x2" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftStateAlmostFull }
      - { eval_time: 5m, alertname: RaftStateFull }
      - eval_time: 5m
        alertname: RaftStateAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, job: raft, group: kv }
            exp_annotations:
              summary: "The state of kv uses 90% of its quota"
              action: "Delete keys, or raise raft.max-state-size on all nodes."
      - eval_time: 7m
        alertname: RaftStateFull
        exp_alerts:
          - exp_labels: { severity: critical, job: raft, group: kv }
            exp_annotations:
              summary: "The state of kv is full: writes are refused"
              action: "Delete keys, or raise raft.max-state-size on all nodes."

  - name: Leases fill their memory, and a full log is no problem
    interval: 1m
    input_series:
      - { series: 'raft_memory_used_bytes{job="raft",share="leases"}', values: "500x2 950x3" }
      - { series: 'raft_memory_limit_bytes{job="raft",share="leases"}', values: "1000x6" }
      - { series: 'raft_memory_used_bytes{job="raft",share="log"}', values: "1000x6" }
      - { series: 'raft_memory_limit_bytes{job="raft",share="log"}', values: "1000x6" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftMemoryAlmostFull }
      - eval_time: 5m
        alertname: RaftMemoryAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, job: raft, share: leases }
            exp_annotations:
              summary: "The memory for leases is 95% full"
              action: "Delete data, or give all nodes more memory."

  - name: One node differs from the others after a minute
    interval: 5s
    input_series:
      - { series: 'raft_state_diverged{job="raft",group="kv",node="node-1"}', values: "0x12 1x60" }
      - { series: 'raft_state_diverged{job="raft",group="kv",node="node-2"}', values: "0x12 2x60" }
    alert_rule_test:
      - { eval_time: 1m, alertname: RaftStateDiverged }
      - eval_time: 70s
        alertname: RaftStateDiverged
        exp_alerts:
          - exp_labels: { severity: critical, job: raft, group: kv }
            exp_annotations:
              summary: "The nodes of kv have different states"
              action: "Run raft status and raft hash. Find out which state is right, and run raft reset for each other node."

  - name: A node meets another history after a minute
    interval: 5s
    input_series:
      - { series: 'raft_history_conflicts{job="raft",group="kv",node="node-1"}', values: "0x12 2x60" }
    alert_rule_test:
      - { eval_time: 1m, alertname: RaftHistoryConflict }
      - eval_time: 70s
        alertname: RaftHistoryConflict
        exp_alerts:
          - exp_labels: { severity: critical, job: raft, group: kv }
            exp_annotations:
              summary: "The nodes of kv belong to different clusters"
              action: "Delete no data folder. Run raft status, choose the side to keep, and stop the other one: see Two histories in repairs.md."

  - name: All nodes stop after a minute
    interval: 5s
    input_series:
      - { series: 'raft_role{job="raft",group="kv",node="node-1"}', values: "2x12 stale" }
      - { series: 'raft_role{job="raft",group="kv",node="node-2"}', values: "0x12 stale" }
      - { series: 'up{job="raft",instance="node-1"}', values: "1x12 0x60" }
      - { series: 'up{job="raft",instance="node-2"}', values: "1x12 0x60" }
    alert_rule_test:
      - { eval_time: 1m, alertname: RaftDown }
      - eval_time: 2m
        alertname: RaftDown
        exp_alerts:
          - exp_labels: { severity: critical, job: raft }
            exp_annotations:
              summary: "No node responds to Prometheus"
              action: "Run raft status. If the nodes run, Prometheus has a wrong address, token or CA."

  - name: Prometheus has no target, because its configuration is wrong
    interval: 5s
    input_series: []
    alert_rule_test:
      - eval_time: 2m
        alertname: RaftDown
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "No node responds to Prometheus"
              action: "Run raft status. If the nodes run, Prometheus has a wrong address, token or CA."

  - name: One certificate expires in 20 days, another in two years, and a third is fresh and lives for a day
    interval: 1m
    input_series:
      - { series: 'raft_certificate_expires_seconds{node="node-1",use="clients"}', values: "1728000-60x10" }
      - { series: 'raft_certificate_expires_seconds{node="node-1",use="authority"}', values: "63072000-60x10" }
      - { series: 'raft_problems{node="node-1",code="certificate-expires"}', values: "1x10" }
      - { series: 'raft_certificate_expires_seconds{node="node-2",use="peers"}', values: "86400-60x10" }
    alert_rule_test:
      - eval_time: 5m
        alertname: RaftCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, node: node-1, use: clients }
            exp_annotations:
              summary: "A certificate of node-1 (clients) expires in 19d 23h 55m 0s"
              action: "Run raft init --renew node-1. For the CA it is raft init --renew ca."
