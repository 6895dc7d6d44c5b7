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
      - alert: SignalboxDatabaseAway
        expr: signalbox_ready{check="database"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write to its database, which is unreachable, read-only, out of disk space or waiting for a standby."
      - alert: SignalboxNotReady
        expr: signalbox_ready{check!="database"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is failing the readiness check {{ $labels.check }}."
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
        expr: signalbox_views_lag > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The views of {{ $labels.job }} lag {{ $value }} rows behind the journal."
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
        expr: sum by (job, model) (rate(signalbox_model_calls_total{result!~"text|tool_calls"}[10m])) > 0.1 * sum by (job, model) (rate(signalbox_model_calls_total[10m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "More than 10% of the calls from {{ $labels.job }} to model {{ $labels.model }} are failing."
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
      - alert: SignalboxRunsFail
        expr: sum by (job) (rate(signalbox_runs_ended_total{status="faulted"}[10m])) > 0.1 * sum by (job) (rate(signalbox_runs_ended_total[10m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "More than 10% of the runs in {{ $labels.job }} are failing."
