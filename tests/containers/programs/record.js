// Starts $IMAGE with the Kafka module of Testcontainers, passes a record, and prints it.
const { KafkaContainer } = require("@testcontainers/kafka");
const { Kafka, logLevel } = require("kafkajs");

async function main() {
  // With Podman 4.3, the module waits until each port that the image exposes is published.
  const container = await new KafkaContainer(process.env.IMAGE).withExposedPorts(9092).start();
  const brokers = [`${container.getHost()}:${container.getMappedPort(9093)}`];
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });

  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: "orders", messages: [{ value: "hello" }] });

  const consumer = kafka.consumer({ groupId: "readers" });
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      console.log(message.value.toString());
      process.exit(0);
    },
  });
}

main();
