# Three brokers that find each other through ZooKeeper. Each has a volume, and gets a new host name
# whenever its container is made again.
x-settings: &settings
  KAFKA_ZOOKEEPER_CONNECT: coordinator:2181
  KAFKA_LISTENERS: INSIDE://:7001,OUTSIDE://:7002
  KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
services:
  coordinator:
    image: ${IMAGE}
    environment:
      ZOOKEEPER_CLIENT_PORT: 2181
  one:
    image: ${IMAGE}
    ports: ["9092:7002"]
    environment:
      <<: *settings
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INSIDE://:7001,OUTSIDE://127.0.0.1:9092
  two:
    image: ${IMAGE}
    ports: ["9093:7002"]
    environment:
      <<: *settings
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INSIDE://:7001,OUTSIDE://127.0.0.1:9093
  three:
    image: ${IMAGE}
    ports: ["9094:7002"]
    environment:
      <<: *settings
      KAFKA_BROKER_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INSIDE://:7001,OUTSIDE://127.0.0.1:9094
