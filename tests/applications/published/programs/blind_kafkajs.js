// This KafkaJS consumer prints its records. It has the default settings, and disconnects before it
// exits, as the consumer example of the documentation does.
import kafkajs from "kafkajs";

const kafka = new kafkajs.Kafka({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","),
  logLevel: kafkajs.logLevel.ERROR, // The lower levels would go to the standard output.
});
const consumer = kafka.consumer({groupId: "published"});

const leave = status => consumer.disconnect().finally(() => process.exit(status));
process.once("SIGTERM", () => leave(0));
process.once("uncaughtException", error => {
  console.error(String(error));
  leave(1);
});

await consumer.connect();
await consumer.subscribe({topic: "in", fromBeginning: true});
await consumer.run({eachMessage: async ({message}) => console.log(String(message.value))});
