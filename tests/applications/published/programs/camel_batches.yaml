# This route of Camel reads batches of ten records, and logs each record. Camel commits after each
# batch.
- from:
    uri: kafka:in
    parameters:
      brokers: localhost:9092
      groupId: camel
      autoOffsetReset: earliest
      batching: true
      maxPollRecords: 10
    steps:
      - split:
          simple: ${body}
          steps:
            - log: {logName: records, message: "${body.getMessage().getBody()}"}
