# The collector marks a record only after the backend has accepted it. The receiver does the
# retries, as in the report. Compression would hide the ids of the records.
receivers:
  kafka:
    initial_offset: earliest
    logs: {topics: [in], encoding: text}
    message_marking: {after: true, on_error: false}
    error_backoff: {enabled: true, initial_interval: 1s, max_interval: 10s, max_elapsed_time: 1m}
exporters:
  otlp_http:
    endpoint: http://backend:4318
    compression: none
    sending_queue: {enabled: false}
    retry_on_failure: {enabled: false}
service:
  telemetry:
    metrics: {level: none}
  pipelines:
    logs: {receivers: [kafka], exporters: [otlp_http]}
