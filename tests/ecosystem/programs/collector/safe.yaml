# On top of default.yaml: a record is committed only after the backend has taken it.
receivers:
  kafka:
    message_marking: {after: true}
exporters:
  otlp_http:
    sending_queue: {enabled: false}
    retry_on_failure: {max_elapsed_time: 0}
