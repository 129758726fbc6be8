# Two brokers that find each other through ZooKeeper, with Confluent's variables.
services:
  coordinator:
    image: ${IMAGE}
    environment:
      ZOOKEEPER_CLIENT_PORT: 2999
    healthcheck:
      test: echo ruok | nc -w 2 localhost 2999 | grep imok && zkServer.sh status
  one:
    image: ${IMAGE}
    ports: ["9092:9092"]
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: coordinator:2999
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://one:7001,OUTSIDE://127.0.0.1:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT
  two:
    image: ${IMAGE}
    ports: ["9093:9093"]
    environment:
      KAFKA_BROKER_ID: 2
      KAFKA_ZOOKEEPER_CONNECT: coordinator:2999
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://two:7001,OUTSIDE://127.0.0.1:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT
    healthcheck:
      test: cub zk-ready coordinator:2999 10 && cub kafka-ready -b one:7001 2 10
