# Logprep 6 copies events from one topic to another. It requires a processor, which has no rules.
version: 1
process_count: 1
timeout: 1.0
logger: {level: INFO}
pipeline:
  - nothing: {type: deleter, specific_rules: [], generic_rules: []}
input:
  kafka:
    type: confluentkafka_input
    bootstrapservers: ["localhost:9092"]
    topic: in
    group: logprep
output:
  kafka:
    type: confluentkafka_output
    bootstrapservers: ["localhost:9092"]
    topic: out
    error_topic: errors
    flush_timeout: 30.0
