# Checks that every alert can fire: promtool test rules deploy/monitoring/alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - { series: 'up{job="signalbox",instance="a"}', values: '0x60' }
      - { series: 'signalbox_ready{job="signalbox",instance="a",check="database"}', values: '0x60' }
      - { series: 'signalbox_ready{job="signalbox",instance="a",check="cluster"}', values: '0x60' }
      - { series: 'signalbox_cluster_unreachable{job="signalbox",instance="a"}', values: '1x60' }
      - { series: 'signalbox_cluster_members{job="signalbox",instance="a"}', values: '2x60' }
      - { series: 'signalbox_cluster_members{job="signalbox",instance="b"}', values: '1x60' }
      # A second, healthy cluster. Its size must not affect the alerts of the first.
      - { series: 'signalbox_cluster_members{job="other signalbox",instance="c"}', values: '3x60' }
      - { series: 'signalbox_views_lag{job="signalbox",instance="a"}', values: '20000x60' }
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
    promql_expr_test:
      - { expr: 'count by (alertstate) (count by (alertname, alertstate) (ALERTS))', eval_time: 14m, exp_samples: [{ labels: '{alertstate="firing"}', value: 16 }] }
      - { expr: 'count(ALERTS{job!="signalbox"}) or vector(0)', eval_time: 14m, exp_samples: [{ labels: '{}', value: 0 }] }
