# docs/operations/alerts.md has a runbook for each alert. The label "job" identifies a cluster, so it must be
# unique per cluster and contain "signalbox".
groups:
  - name: signalbox
    rules:
      - alert: SignalboxNodeDown
        expr: up{job=~".*signalbox.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
      # Service discovery removes the targets of deleted pods, so this looks back for the cluster's job.
      - alert: SignalboxAllNodesDown
        expr: count by (job) (count_over_time(up{job=~".*signalbox.*"}[6h])) unless on (job) up == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape any node of {{ $labels.job }}."
      - alert: SignalboxDatabaseAway
        expr: signalbox_ready{check="database"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write to its database, which is unreachable, read-only, out of disk space or waiting for a standby."
      - alert: SignalboxUpgradeNotFinalized
        expr: max by (job) (max_over_time(signalbox_upgrade_pending[15m])) == 1
        for: 7d
        labels: { severity: warning }
        annotations:
          summary: "An upgrade has not been finalized for a week."
      - alert: SignalboxNotReady
        expr: signalbox_ready{check!="database"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is failing the readiness check {{ $labels.check }}."
      - alert: SignalboxClockWrong
        expr: signalbox_clock_offset_seconds > 2
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from that of its database."
      - alert: SignalboxMemberUnreachable
        expr: signalbox_cluster_unreachable > 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} other node(s)."
      - alert: SignalboxClusterDisagrees
        expr: max by (job) (signalbox_cluster_members) != min by (job) (signalbox_cluster_members)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The nodes of {{ $labels.job }} report different cluster sizes."
      - alert: SignalboxViewsBehind
        expr: signalbox_views_age_seconds > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The views of {{ $labels.job }} lag {{ $value | humanizeDuration }} behind the journal."
      - alert: SignalboxTurnsAway
        expr: sum by (job) (rate(signalbox_http_requests_total{status="503"}[5m])) > 0.01 * sum by (job) (rate(signalbox_http_requests_total[5m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} is rejecting more than 1% of requests with HTTP 503."
      - alert: SignalboxErrors
        expr: sum by (job) (rate(signalbox_http_requests_total{status="500"}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Requests to {{ $labels.job }} are failing with HTTP 500."
      - alert: SignalboxToolCircuitOpen
        expr: max by (job, tool) (signalbox_tool_circuit) == 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The circuit breaker of tool {{ $labels.tool }} in {{ $labels.job }} is open."
      - alert: SignalboxModelsFail
        expr: sum by (job, provider, model) (rate(signalbox_model_calls_total{result!~"text|tool_calls|499"}[10m])) > 0.1 * sum by (job, provider, model) (rate(signalbox_model_calls_total[10m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "More than 10% of the calls from {{ $labels.job }} to model {{ $labels.provider }}/{{ $labels.model }} are failing."
      - alert: SignalboxHeapFull
        expr: signalbox_jvm_heap_used_bytes / signalbox_jvm_heap_max_bytes > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is using more than 90% of its heap."
      - alert: SignalboxPauses
        expr: rate(signalbox_jvm_pauses_seconds_total[5m]) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is spending more than 10% of its time in garbage collection pauses."
      - alert: SignalboxFilesShort
        expr: signalbox_files_open / signalbox_files_max > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is using more than 80% of its file descriptors."
      - alert: SignalboxUnknownOutcome
        expr: max by (job) (signalbox_runs_unsettled) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} run(s) in {{ $labels.job }} are waiting for a person to resolve a call with an unknown outcome."
      - alert: SignalboxRunsAffected
        expr: max by (job) (signalbox_runs_affected) > 0
        labels: { severity: critical }
        annotations:
          summary: "A database failover lost journal rows of {{ $value }} run(s) in {{ $labels.job }}. Their calls may be repeated."
      - alert: SignalboxCopyFrozen
        expr: max by (job) (signalbox_copy_frozen) == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} takes its database for a copy, so it refuses new calls and sends nothing."
      - alert: SignalboxRestoredWritesWait
        expr: max by (job) (signalbox_restored_writes) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} write(s) from before a restore wait for a person in {{ $labels.job }}."
      - alert: SignalboxRunsFail
        expr: sum by (job) (rate(signalbox_runs_ended_total{status="faulted"}[10m])) > 0.1 * sum by (job) (rate(signalbox_runs_ended_total[10m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "More than 10% of the runs in {{ $labels.job }} are failing."
      - alert: SignalboxProblemsOpen
        expr: max by (job) (signalbox_problems_open) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} open problems."
      - alert: SignalboxModelsSlow
        expr: histogram_quantile(0.5, sum by (job, provider, model, le) (rate(signalbox_model_time_to_first_token_seconds_bucket[10m]))) > 30
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Half of the streams from {{ $labels.provider }}/{{ $labels.model }} take more than 30 seconds to begin."
      - alert: SignalboxSpendingJumps
        expr: sum by (job, team) (increase(signalbox_model_cost_microdollars_total[1h])) / 1e6 > 10 unless sum by (job, team) (increase(signalbox_model_cost_microdollars_total[1h])) < sum by (job, team) (increase(signalbox_model_cost_microdollars_total[1d] offset 1h))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ or $labels.team \"Callers without a team\" }} spent more in an hour than in the whole day before."
      - alert: SignalboxBudgetLow
        expr: min by (job, tenant, budget, unit) (signalbox_budget_remaining_ratio) < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Budget {{ $labels.budget }} of tenant {{ $labels.tenant }} has less than 10% of its {{ $labels.unit }} left."
      - alert: SignalboxDatabaseSlow
        expr: histogram_quantile(0.9, sum by (job, pool, le) (rate(signalbox_database_operation_duration_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "More than 10% of the database operations of {{ $labels.job }} take longer than 250 ms."
      - alert: SignalboxCallLogBehind
        expr: signalbox_calllog_backlog > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} call log entries that lists and usage do not show yet."
      - alert: SignalboxCallsSpooled
        expr: signalbox_calllog_spool_bytes > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} holds model calls that only its own disk has."
      - alert: SignalboxCallsLost
        expr: sum by (job) (increase(signalbox_calllog_lost_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Model calls of {{ $labels.job }} were lost with their node."
      - alert: SignalboxCallLogRejects
        expr: sum by (job) (increase(signalbox_calllog_rejected_total[15m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} could not apply entries of its call log."
      - alert: SignalboxDatabaseUnbounded
        expr: max by (job) (signalbox_database_unbounded) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The database of {{ $labels.job }} is large and grows without a retention time."
      - alert: SignalboxRetentionBehind
        expr: max by (job, kind) (signalbox_retention_overdue_seconds) > 21600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} keeps {{ $labels.kind }} more than six hours beyond their retention time."
