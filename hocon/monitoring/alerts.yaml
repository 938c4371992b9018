# Alert rules for Prometheus. Each cluster has a scrape job of its own, whose name begins with raft.
# `promtool check rules alerts.yaml` reads them, and `promtool test rules alerts.test.yaml` tries them.
groups:
  - name: raft
    rules:
      # Each code of troubleshooting.md, apart from those with a rule below. Those rules also work for nodes before 0.5.0.
      - alert: RaftProblem
        expr: >-
          max by (job, group, code, severity, member) (raft_problems{code!~"no-leader|diverged|outvoted|other-history|state-full"})
        for: 1m
        annotations:
          summary: "{{ $labels.group }} has the problem {{ $labels.code }} {{ $labels.member }}"
          action: "Run raft status. It says what is wrong, and prints the command that cures it."

      - alert: RaftNoLeader
        expr: sum by (job, group) (raft_role == bool 2) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.group }} has no leader: no write is committed"
          action: "Run raft status. It names the nodes that are down. Start them."

      # If no node responds there is no raft_role, and the rule above has nothing to add up.
      - alert: RaftDown
        expr: sum by (job) (up{job=~"raft.*"}) == 0 or absent(up{job=~"raft.*"})
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "No node responds to Prometheus"
          action: "Run raft status. If the nodes run, Prometheus has a wrong address, token or CA."

      # The value 2 marks the nodes that differ from the majority, or all that differ if there is none.
      - alert: RaftStateDiverged
        expr: max by (job, group) (raft_state_diverged) > 0
        labels: { severity: critical }
        annotations:
          summary: "The nodes of {{ $labels.group }} have different states"
          action: "Run raft status and raft hash. Find out which state is right, and run raft reset for each other node."

      - alert: RaftHistoryConflict
        expr: max by (job, group) (raft_history_conflicts) > 0
        labels: { severity: critical }
        annotations:
          summary: "The nodes of {{ $labels.group }} belong to different clusters"
          action: "Delete no data folder. Run raft status, choose the side to keep, and stop the other one: see Two histories in repairs.md."

      - alert: RaftStateFull
        expr: max by (job, group) (raft_state_full) > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "The state of {{ $labels.group }} is full: writes are refused"
          action: "Delete keys, or raise raft.max-state-size on all nodes."

      - alert: RaftMemoryAlmostFull
        expr: max by (job, share) (raft_memory_used_bytes{share=~"state|leases"} / raft_memory_limit_bytes) > 0.9
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The memory for {{ $labels.share }} is {{ $value | humanizePercentage }} full"
          action: "Delete data, or give all nodes more memory."

      - alert: RaftStateAlmostFull
        expr: max by (job, group) (raft_state_size_bytes / ignoring (group) group_left raft_state_quota_bytes) > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The state of {{ $labels.group }} uses {{ $value | humanizePercentage }} of its quota"
          action: "Delete keys, or raise raft.max-state-size on all nodes."

      - alert: RaftNodeDown
        expr: up{job=~"raft.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          action: "Read the node's last log lines. After exit code 2 correct a setting and start the node yourself."

      # Such a node is up, but does not count for the majority.
      - alert: RaftNodeWithoutLeader
        expr: etcd_server_has_leader{job=~"raft.*"} == 0 and on (job) max by (job) (etcd_server_is_leader) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} runs, but does not hear the leader of its cluster"
          action: "Read its log. Check its secret, its certificates and its peer port. If it was removed, stop it."

      - alert: RaftOneFailureFromStop
        expr: >-
          sum by (job) (up{job=~"raft.*"}) < count by (job) (up{job=~"raft.*"})
          and sum by (job) (up{job=~"raft.*"}) == floor(count by (job) (up{job=~"raft.*"}) / 2) + 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Only a bare majority of the nodes is up: one more failure stops all writes"
          action: "Start the nodes that are down, or replace them with raft remove and raft add."

      - alert: RaftManyElections
        expr: max by (job, group) (increase(raft_leader_changes_total[10m])) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.group }} changed its leader more than 5 times in 10 minutes"
          action: "Look for a slow disk, a busy machine or a bad network. If all are slow, raise raft.election-timeout."

      - alert: RaftSlowDisk
        expr: histogram_quantile(0.99, sum by (job, node, le) (rate(raft_journal_write_duration_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "1 of 100 journal writes on {{ $labels.node }} takes longer than 250 ms"
          action: "Give the node a faster disk, or stop other programs that write to it."

      - alert: RaftNodeBehind
        expr: raft_apply_lag > 10000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has {{ $value }} committed entries to apply"
          action: "Wait if it has just started. Otherwise check its processor and disk."

      - alert: RaftCertificateExpires
        # The node knows how long its certificates live, and reports nothing while a short-lived one is fresh.
        expr: >-
          raft_certificate_expires_seconds < 30 * 86400
          and on (job, instance, node) raft_problems{code=~"certificate-.*"}
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.node }} ({{ $labels.use }}) expires in {{ $value | humanizeDuration }}"
          action: "Run raft init --renew {{ $labels.node }}. For the CA it is raft init --renew ca."
