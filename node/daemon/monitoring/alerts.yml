# Alert rules for Prometheus: `coopd prometheus rules` prints them. Each annotation says what to do.
# critical: somebody has to look now. warning: within the day.
groups:
  - name: coopd
    rules:
      - alert: CoopdUnreachable
        expr: up{job="coopd"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          do: "systemctl status coopd; the machine, its network or the gateway is down"

      - alert: CoopdNodeStopped
        expr: up{job="coopd"} == 1 unless on (instance) coopd_height
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The gateway of {{ $labels.instance }} answers, its node does not"
          do: "journalctl -u coopd -n 50; then: systemctl restart coopd"

      - alert: CoopdNoQuorum
        expr: coopd_quorum == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees too few validators: no payment becomes final"
          do: "coopd status, then call the operators whose nodes are away"

      - alert: CoopdPaymentsWait
        expr: min_over_time(coopd_mempool_transactions[5m]) > 0 and increase(coopd_blocks_total[5m]) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Payments wait at {{ $labels.instance }} and no block has come for 5 minutes"
          do: "coopd status on each node"

      - alert: CoopdNotSigning
        expr: coopd_signing == 0 and on (instance) coopd_warnings{kind="not_signing"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The validator {{ $labels.instance }} follows and does not sign"
          do: "coopd status says why"

      - alert: CoopdBelowSigningRecord
        expr: coopd_warnings{kind="below_signing_record"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The database of {{ $labels.instance }} is older than what its key has signed"
          do: "let it catch up; if it stays, the disk was set back to an old copy: coopd rejoin"

      - alert: CoopdBehind
        expr: coopd_warnings{kind="behind"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been behind the chain for 10 minutes"
          do: "coopd status; look at its network and disk"

      - alert: CoopdOperatorSilent
        # A Raft leader hears every vote, a follower sees only those that a certificate happens to hold.
        expr: >
          (coopd_height - on (instance) group_right coopd_last_signed_height > 20)
          and on (instance) (coopd_leading == 1 or coopd_engine_info{protocol="bft"} == 1)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.operator }} has not signed the last {{ $value }} blocks"
          do: "call that operator: one node less, and the next that fails may stop the chain"

      - alert: CoopdPeerLost
        expr: coopd_peers < coopd_peers_known
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is connected to {{ $value }} nodes, and others are missing"
          do: "coopd validator ls names who is away"

      - alert: CoopdDoubleSigning
        expr: increase(coopd_double_sign_evidence_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A validator has signed two different blocks for one height"
          do: "coopd validator ls names it; its key is in use on two machines, or was stolen"

      - alert: CoopdClockWrong
        expr: coopd_warnings{kind="clock_wrong"} > 0 or coopd_warnings{kind="clock_unconfirmed"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The clock of {{ $labels.instance }} is wrong, or cannot be verified"
          do: "coopd status shows both times; set the clock, or run coopd clock confirm"

      - alert: CoopdLedgerAhead
        expr: coopd_warnings{kind="ledger_ahead"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The newest block is dated after the clock of {{ $labels.instance }}"
          do: "coopd status shows both times; if the clock is right, call the other operators and the board"

      - alert: CoopdClocksDiffer
        expr: coopd_warnings{kind="clock_differs"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A validator's clock differs from that of {{ $labels.instance }}"
          do: "coopd status names it; whoever has the wrong time sets the clock"

      - alert: CoopdDiskFull
        expr: coopd_warnings{kind="disk_full"} > 0
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full: the node writes nothing and does not vote"
          do: "free space now; the node goes on by itself"

      - alert: CoopdDiskFilling
        expr: >
          coopd_warnings{kind="disk_filling"} > 0
          or coopd_disk_free_bytes < 50e9 and predict_linear(coopd_disk_free_bytes[1d], 14 * 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within two weeks, or nearly is"
          do: "free space, or move the data folder to a larger disk"

      - alert: CoopdDatabaseFilling
        expr: coopd_warnings{kind="database_filling"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The database of {{ $labels.instance }} has used three quarters of its size limit"
          do: "raise database_limit_gib in coopd.toml and restart the node; tell the other operators"

      - alert: CoopdStateTreeFilling
        expr: coopd_warnings{kind="state_tree_filling"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The state of {{ $labels.instance }} is outgrowing the size chosen at the founding"
          do: "the chain keeps working; check the machine's memory, then silence this alert"

      - alert: CoopdDataDamaged
        expr: coopd_warnings{kind="data_damaged"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found damaged data on its disk"
          do: "coopd db check; then check or replace the disk"

      - alert: CoopdPeerIncompatible
        expr: coopd_warnings{kind="peer_incompatible"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} and another node run versions that do not understand each other"
          do: "coopd status names the node: the older one of the two upgrades"

      - alert: CoopdValidatorUnreachable
        expr: coopd_warnings{kind="validator_unreachable"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has long had no connection to another validator"
          do: "coopd status names it: if its node is running, open a port or set up a VPN"

      - alert: CoopdReadinessMissing
        expr: coopd_warnings{kind="readiness_missing"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees a proposed change of validators for which a node is not ready"
          do: "coopd status names the node and the cause; its operator runs coopd validator ready"

      - alert: CoopdNotPrepared
        expr: coopd_warnings{kind="not_prepared"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A decided change needs a version or a key that {{ $labels.instance }} does not have"
          do: "coopd status names it: install it ahead of the block from which it counts"

      - alert: CoopdRestartUnknown
        expr: coopd_warnings{kind="restart_unknown"} > 0
        labels: {severity: critical}
        annotations:
          summary: "Others went on with a restart of the chain that {{ $labels.instance }} has not accepted"
          do: "compare its hash with what the co-op published: coopd consensus restart"

      - alert: CoopdJobsLate
        expr: coopd_warnings{kind="jobs_late"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Interest, instalments or standing orders are late"
          do: "coopd status names the jobs"

      - alert: CoopdJobsStalled
        expr: coopd_jobs_stalled > 0 and on (instance) coopd_warnings{kind="jobs_stalled"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Scheduled work of the co-op has stalled: {{ $value }} {{ $labels.state }}"
          do: "coopd jobs names it; tell the board, which can retry a job"

      - alert: CoopdProposalFailed
        expr: coopd_warnings{kind="proposal_failed"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A proposal that the members passed has not taken effect, because its program failed"
          do: "coopd status names it and the remedy; tell the board"

      - alert: CoopdSurplusList
        expr: coopd_warnings{kind="surplus_list"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A node has no list of the year's surplus, or another one than most"
          do: "coopd status names the node"

      - alert: CoopdBackupOld
        expr: coopd_warnings{kind="backup_old"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has never been backed up, or not for more than two days"
          do: "coopd backup run FOLDER; look why the timer did not"

      - alert: CoopdNotificationsFailing
        expr: coopd_warnings{kind="notifications_failing"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The notifier of {{ $labels.instance }} has stopped or failed for over an hour, or cannot confirm that security warnings arrive"
          do: "coopd notify status; fix the cause, then coopd notify retry"

      - alert: CoopdConnectorFailing
        expr: coopd_warnings{kind="connector_failing"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A connector of {{ $labels.instance }} has stopped or failed for over ten minutes, so payments or pay-outs wait"
          do: "coopd bank status; fix the cause, then coopd bank retry"

      - alert: CoopdNoInternalControl
        expr: coopd_warnings{kind="no_controls"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The chain does not run internal control: one director can act for the whole board"
          do: "coopd contract upgrades says what to review and how to adopt it"

      - alert: CoopdDomainDiffers
        expr: coopd_warnings{kind="domain_differs"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "This node's page_domain or page_origins contradicts the ledger, and is ignored"
          do: "coopd status names the setting; remove it with coopd config unset"

      - alert: CoopdLimitCrossed
        expr: coopd_limit_crossed_since_seconds
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.indicator }} is beyond its limit since {{ $value | humanizeTimestamp }}"
          do: "coopd indicators, and tell the board; only a vote changes a limit"
