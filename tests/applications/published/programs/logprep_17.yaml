# Logprep 17 adds to each event how late it has arrived, and copies it to another topic.
version: 1
process_count: 1
timeout: 1.0
logger: {level: INFO}
pipeline: []
input:
  kafka:
    type: confluentkafka_input
    topic: in
    kafka_config:
      bootstrap.servers: localhost:9092
      group.id: logprep
      auto.offset.reset: earliest
    preprocessing:
      log_arrival_time_target_field: arrived
      log_arrival_timedelta: {target_field: delay, reference_field: time}
output:
  kafka:
    type: confluentkafka_output
    topic: out
    flush_timeout: 30.0
    kafka_config: {bootstrap.servers: "localhost:9092"}
error_output:
  kafka:
    type: confluentkafka_output
    topic: errors
    flush_timeout: 30.0
    kafka_config: {bootstrap.servers: "localhost:9092"}
