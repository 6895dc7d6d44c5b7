# The OpenTelemetry collector of compose.yaml. It forwards metrics to Prometheus. Add an exporter to store traces.
receivers:
  otlp:
    protocols: { grpc: { endpoint: "0.0.0.0:4317" }, http: { endpoint: "0.0.0.0:4318" } }
processors:
  memory_limiter: { check_interval: 1s, limit_mib: 256 }
  batch: {}
  # Drops the nodes' metrics, because Prometheus scrapes them directly and would count them twice.
  filter/nodes: { error_mode: ignore, metrics: { metric: ['resource.attributes["service.name"] == "signalbox"'] } }
exporters:
  otlphttp/prometheus: { endpoint: "http://prometheus:9090/api/v1/otlp" }
  debug: {}
service:
  pipelines:
    metrics: { receivers: [otlp], processors: [memory_limiter, filter/nodes, batch], exporters: [otlphttp/prometheus] }
    traces: { receivers: [otlp], processors: [memory_limiter, batch], exporters: [debug] }
