# wurstmeister's variables. Nothing tells the first container that it stands for ZooKeeper.
services:
  coordinator:
    image: ${IMAGE}
  kafka:
    image: ${IMAGE}
    ports: ["9092:9092"]
    environment:
      HOSTNAME_COMMAND: echo 127.0.0.1
      KAFKA_ZOOKEEPER_CONNECT: coordinator:2181
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_CREATE_TOPICS: orders:2:1
    healthcheck:
      test: kafka-topics.sh --zookeeper coordinator:2181 --describe --topic orders
