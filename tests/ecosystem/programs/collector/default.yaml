# Logs go from a topic to a backend, in Protobuf. The exporter has its default queue in memory.
receivers:
  kafka:
    initial_offset: earliest
    logs: {topics: [logs], encoding: text}
exporters:
  otlp_http: {endpoint: "http://backend:4318", compression: none}
service:
  telemetry:
    metrics: {level: none}
  pipelines:
    logs: {receivers: [kafka], exporters: [otlp_http]}
