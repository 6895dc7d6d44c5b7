# Checks that every alert can fire: promtool test rules deploy/monitoring/alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - { series: 'up{job="signalbox",instance="a"}', values: '0x60' }
      - { series: 'signalbox_ready{job="signalbox",instance="a",check="database"}', values: '0x60' }
      - { series: 'signalbox_ready{job="signalbox",instance="a",check="cluster"}', values: '0x60' }
      - { series: 'signalbox_clock_offset_seconds{job="signalbox",instance="a"}', values: '3600x60' }
      - { series: 'signalbox_cluster_unreachable{job="signalbox",instance="a"}', values: '1x60' }
      - { series: 'signalbox_cluster_members{job="signalbox",instance="a"}', values: '2x60' }
      - { series: 'signalbox_cluster_members{job="signalbox",instance="b"}', values: '1x60' }
      # A second, healthy cluster. Its size must not affect the alerts of the first.
      - { series: 'signalbox_cluster_members{job="other signalbox",instance="c"}', values: '3x60' }
      - { series: 'signalbox_views_age_seconds{job="signalbox",instance="a"}', values: '90x60' }
      - { series: 'signalbox_http_requests_total{job="signalbox",status="503"}', values: '0+10x60' }
      - { series: 'signalbox_http_requests_total{job="signalbox",status="500"}', values: '0+1x60' }
      - { series: 'signalbox_http_requests_total{job="signalbox",status="200"}', values: '0+100x60' }
      - { series: 'signalbox_tool_circuit{job="signalbox",tool="t"}', values: '2x60' }
      - { series: 'signalbox_model_calls_total{job="signalbox",model="m",result="429"}', values: '0+5x60' }
      - { series: 'signalbox_model_calls_total{job="signalbox",model="m",result="text"}', values: '0+5x60' }
      - { series: 'signalbox_jvm_heap_used_bytes{job="signalbox",instance="a"}', values: '95x60' }
      - { series: 'signalbox_jvm_heap_max_bytes{job="signalbox",instance="a"}', values: '100x60' }
      - { series: 'signalbox_jvm_pauses_seconds_total{job="signalbox",instance="a"}', values: '0+3x60' }
      - { series: 'signalbox_files_open{job="signalbox",instance="a"}', values: '90x60' }
      - { series: 'signalbox_files_max{job="signalbox",instance="a"}', values: '100x60' }
      - { series: 'signalbox_runs_affected{job="signalbox",instance="a"}', values: '1x60' }
      - { series: 'signalbox_runs_unsettled{job="signalbox",instance="a"}', values: '1x60' }
      - { series: 'signalbox_runs_ended_total{job="signalbox",status="faulted"}', values: '0+2x60' }
      - { series: 'signalbox_runs_ended_total{job="signalbox",status="completed"}', values: '0+8x60' }
      - { series: 'signalbox_runs_ended_total{job="other signalbox",status="faulted"}', values: '0+1x60' }
      - { series: 'signalbox_runs_ended_total{job="other signalbox",status="completed"}', values: '0+19x60' }
      - { series: 'signalbox_problems_open{job="signalbox"}', values: '1x60' }
      - { series: 'signalbox_problems_open{job="other signalbox"}', values: '0x60' }
      - { series: 'signalbox_model_time_to_first_token_seconds_bucket{job="signalbox",model="m",le="30"}', values: '0+1x60' }
      - { series: 'signalbox_model_time_to_first_token_seconds_bucket{job="signalbox",model="m",le="60"}', values: '0+10x60' }
      - { series: 'signalbox_model_time_to_first_token_seconds_bucket{job="signalbox",model="m",le="+Inf"}', values: '0+10x60' }
      - { series: 'signalbox_database_operation_duration_seconds_bucket{job="signalbox",le="0.25"}', values: '0+50x60' }
      - { series: 'signalbox_database_operation_duration_seconds_bucket{job="signalbox",le="1"}', values: '0+100x60' }
      - { series: 'signalbox_database_operation_duration_seconds_bucket{job="signalbox",le="+Inf"}', values: '0+100x60' }
      - { series: 'signalbox_model_cost_microdollars_total{job="signalbox",team="t"}', values: '0+1000000x60' }
      - { series: 'signalbox_budget_remaining_ratio{job="signalbox",budget="b"}', values: '0.05x60' }
      - { series: 'signalbox_calllog_backlog{job="signalbox",instance="a"}', values: '20000x60' }
      - { series: 'signalbox_calllog_spool_bytes{job="signalbox",instance="a"}', values: '1x60' }
      - { series: 'signalbox_calllog_lost_total{job="signalbox",instance="a"}', values: '0+1x60' }
      - { series: 'signalbox_calllog_rejected_total{job="signalbox",instance="a"}', values: '0+1x60' }
      - { series: 'signalbox_retention_overdue_seconds{job="signalbox",kind="calls"}', values: '30000x60' }
      - { series: 'signalbox_database_unbounded{job="signalbox",instance="a"}', values: '1x60' }
      # The healthy cluster stays within every threshold.
      - { series: 'signalbox_clock_offset_seconds{job="other signalbox",instance="a"}', values: '0.5x60' }
      - { series: 'signalbox_model_time_to_first_token_seconds_bucket{job="other signalbox",model="m",le="30"}', values: '0+9x60' }
      - { series: 'signalbox_model_time_to_first_token_seconds_bucket{job="other signalbox",model="m",le="60"}', values: '0+10x60' }
      - { series: 'signalbox_model_time_to_first_token_seconds_bucket{job="other signalbox",model="m",le="+Inf"}', values: '0+10x60' }
      - { series: 'signalbox_database_operation_duration_seconds_bucket{job="other signalbox",le="0.25"}', values: '0+99x60' }
      - { series: 'signalbox_database_operation_duration_seconds_bucket{job="other signalbox",le="1"}', values: '0+100x60' }
      - { series: 'signalbox_database_operation_duration_seconds_bucket{job="other signalbox",le="+Inf"}', values: '0+100x60' }
      - { series: 'signalbox_model_cost_microdollars_total{job="other signalbox",team="t"}', values: '0+1000x60' }
      - { series: 'signalbox_budget_remaining_ratio{job="other signalbox",budget="b"}', values: '0.5x60' }
      - { series: 'signalbox_calllog_backlog{job="other signalbox",instance="a"}', values: '100x60' }
      - { series: 'signalbox_calllog_spool_bytes{job="other signalbox",instance="a"}', values: '0x60' }
      - { series: 'signalbox_calllog_lost_total{job="other signalbox",instance="a"}', values: '3x60' }
      - { series: 'signalbox_calllog_rejected_total{job="other signalbox",instance="a"}', values: '0x60' }
      - { series: 'signalbox_database_unbounded{job="other signalbox",instance="a"}', values: '0x60' }
      - { series: 'signalbox_retention_overdue_seconds{job="other signalbox",kind="calls"}', values: '60x60' }
      - { series: 'signalbox_model_calls_total{job="other signalbox",model="m",result="499"}', values: '0+5x60' }
    promql_expr_test:
      - { expr: 'count by (alertstate) (count by (alertname, alertstate) (ALERTS))', eval_time: 14m, exp_samples: [{ labels: '{alertstate="firing"}', value: 29 }] }
      - { expr: 'count(ALERTS{job!="signalbox"}) or vector(0)', eval_time: 14m, exp_samples: [{ labels: '{}', value: 0 }] }
  # Steady spending is no jump, however high it is.
  - interval: 5m
    input_series:
      - { series: 'signalbox_model_cost_microdollars_total{job="signalbox",team="steady"}', values: '0+9000000x48' }
      - { series: 'signalbox_model_cost_microdollars_total{job="signalbox",team="loop"}', values: '0+1000x40 40000+9000000x7' }
    alert_rule_test:
      - alertname: SignalboxSpendingJumps
        eval_time: 4h
        exp_alerts:
          - exp_labels: { job: signalbox, team: loop, severity: warning }
            exp_annotations: { summary: "loop spent more in an hour than in the whole day before." }
  # One node that is down is no emergency, but nodes that have all vanished are.
  - interval: 1m
    input_series:
      - { series: 'up{job="signalbox",instance="a"}', values: '1x5 stale' }
      - { series: 'up{job="other signalbox",instance="a"}', values: '0x20' }
      - { series: 'up{job="other signalbox",instance="b"}', values: '1x20' }
    alert_rule_test:
      - alertname: SignalboxAllNodesDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: signalbox, severity: critical }
            exp_annotations: { summary: "Prometheus cannot scrape any node of signalbox." }
  # Evaluating a week would take minutes, so this only checks that the week begins.
  - interval: 1m
    input_series:
      - { series: 'signalbox_upgrade_pending{job="signalbox",instance="a"}', values: '1x20' }
      - { series: 'signalbox_upgrade_pending{job="finalized",instance="a"}', values: '1 0x19' }
    promql_expr_test:
      - { expr: 'count by (job, alertstate) (ALERTS{alertname="SignalboxUpgradeNotFinalized"})', eval_time: 20m, exp_samples: [{ labels: '{job="signalbox",alertstate="pending"}', value: 1 }] }
  - interval: 1m
    input_series:
      - { series: 'signalbox_copy_frozen{job="signalbox",instance="a"}', values: '1x2 0x20' }
      - { series: 'signalbox_restored_writes{job="signalbox",instance="a"}', values: '0x2 3x20' }
    alert_rule_test:
      - alertname: SignalboxCopyFrozen
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: signalbox, severity: critical }
            exp_annotations: { summary: "signalbox takes its database for a copy, so it refuses new calls and sends nothing." }
      - { alertname: SignalboxCopyFrozen, eval_time: 5m, exp_alerts: [] }
      - { alertname: SignalboxRestoredWritesWait, eval_time: 5m, exp_alerts: [] }
      - alertname: SignalboxRestoredWritesWait
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: signalbox, severity: warning }
            exp_annotations: { summary: "3 write(s) from before a restore wait for a person in signalbox." }
