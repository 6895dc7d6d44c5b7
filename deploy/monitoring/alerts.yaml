# Each alert has a section of its name in docs/operations.md: what it means, how to look, what to do. Clusters are told apart by the
# label "job", which must be another for each of them and have "signalbox" in it.
groups:
  - name: signalbox
    rules:
      - alert: SignalboxNodeDown
        expr: up{job=~".*signalbox.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: SignalboxDatabaseAway
        expr: signalbox_ready{check="database"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot reach its database"
      - alert: SignalboxNotReady
        expr: signalbox_ready{check!="database"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not ready: {{ $labels.check }}"
      - alert: SignalboxMemberUnreachable
        expr: signalbox_cluster_unreachable > 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} other node(s)"
      - alert: SignalboxClusterDisagrees
        expr: max by (job) (signalbox_cluster_members) != min by (job) (signalbox_cluster_members)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "the nodes of {{ $labels.job }} do not agree on who belongs to the cluster"
      - alert: SignalboxViewsBehind
        expr: signalbox_views_behind > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "lists and search of {{ $labels.job }} are {{ $value }} rows behind the journal"
      - alert: SignalboxTurnsAway
        expr: sum by (job) (rate(signalbox_http_requests_total{status="503"}[5m])) > 0.01 * sum by (job) (rate(signalbox_http_requests_total[5m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} turns more than one request in a hundred away with 503"
      - alert: SignalboxErrors
        expr: sum by (job) (rate(signalbox_http_requests_total{status="500"}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "requests to {{ $labels.job }} fail with errors of its own"
      - alert: SignalboxToolCircuitOpen
        expr: max by (job, tool) (signalbox_tool_circuit) == 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "the tool {{ $labels.tool }} of {{ $labels.job }} fails, and is not called for now"
      - alert: SignalboxModelsFail
        expr: sum by (job, model) (rate(signalbox_model_calls_total{result!~"text|tool_calls"}[10m])) > 0.1 * sum by (job, model) (rate(signalbox_model_calls_total[10m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "more than one in ten calls of {{ $labels.model }} by {{ $labels.job }} fail"
      - alert: SignalboxHeapFull
        expr: signalbox_jvm_heap_used_bytes / signalbox_jvm_heap_most_bytes > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has little memory left"
      - alert: SignalboxPauses
        expr: rate(signalbox_jvm_pauses_seconds_total[5m]) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} spends more than a tenth of its time on collecting memory"
      - alert: SignalboxFilesShort
        expr: signalbox_files_open / signalbox_files_most > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will soon have no files and connections left to open"
      - alert: SignalboxUnknownOutcome
        expr: max by (job) (signalbox_runs_unsettled) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} run(s) of {{ $labels.job }} wait for somebody to say whether a call took effect"
      - alert: SignalboxRunsFail
        expr: sum by (job) (rate(signalbox_runs_ended_total{status="faulted"}[10m])) > 0.1 * sum by (job) (rate(signalbox_runs_ended_total[10m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "more than one in ten runs of {{ $labels.job }} fail"
