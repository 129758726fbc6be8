# Three voters with Apache's variables, and a second container that creates the topic.
x-settings: &settings
  CLUSTER_ID: c2hvcC1jbHVzdGVyLTAwMQ
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@one:7000,2@two:7000,3@three:7000
  KAFKA_CONTROLLER_LISTENER_NAMES: QUORUM
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_LISTENERS: QUORUM://:7000,INSIDE://:7001,OUTSIDE://:7002
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: QUORUM:PLAINTEXT,INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
  KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
services:
  one:
    image: ${IMAGE}
    ports: ["9092:7002"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INSIDE://one:7001,OUTSIDE://127.0.0.1:9092
  two:
    image: ${IMAGE}
    ports: ["9093:7002"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INSIDE://two:7001,OUTSIDE://127.0.0.1:9093
  three:
    image: ${IMAGE}
    ports: ["9094:7002"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INSIDE://three:7001,OUTSIDE://127.0.0.1:9094
    healthcheck:
      test: ./opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server localhost:7001
  topics:
    image: ${IMAGE}
    depends_on:
      three: { condition: service_healthy }
    entrypoint: [sh, -ec]
    command:
      - |
        cub kafka-ready -b one:7001 3 60
        kafka-topics --bootstrap-server one:7001 --create --topic orders --replication-factor 3
