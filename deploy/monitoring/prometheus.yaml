# The Prometheus configuration of compose.yaml.
global: { scrape_interval: 15s, evaluation_interval: 15s }
rule_files: [/etc/prometheus/alerts.yaml]
scrape_configs:
  - job_name: signalbox
    static_configs: [{ targets: ["node1:8080", "node2:8080", "node3:8080"] }]
