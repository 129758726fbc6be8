// This KafkaJS consumer prints its records. It exits with 1 if the library does not restart it
// after a retriable error. After any other error it exits with 0, and is restarted.
import kafkajs from "kafkajs";

const rootCause = error => {
  const cause = error.cause ?? error.originalError;
  return cause instanceof Error ? rootCause(cause) : error;
};

function leave(error, isSymptom) {
  console.error(String(error));
  process.exit(isSymptom ? 1 : 0);
}

process.on("uncaughtException", error => leave(error, false));

const kafka = new kafkajs.Kafka({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","),
  logLevel: kafkajs.logLevel.ERROR,
});
const consumer = kafka.consumer({
  groupId: "published",
  sessionTimeout: 10000,
  maxWaitTimeInMs: 500,
});
consumer.on(consumer.events.CRASH, ({payload}) => {
  if (!payload.restart) leave(payload.error, rootCause(payload.error).retriable === true);
});
await consumer.connect();
await consumer.subscribe({topic: "in", fromBeginning: true});
await consumer.run({eachMessage: async ({message}) => console.log(String(message.value))});
