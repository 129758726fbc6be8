// Commits each record before it prints it.
const { setTimeout: sleep } = require("timers/promises");
const { Kafka, logLevel } = require("kafkajs");

const kafka = new Kafka({ brokers: ["localhost:9092"], logLevel: logLevel.NOTHING });
const consumer = kafka.consumer({ groupId: "early" });

async function eachMessage({ topic, partition, message }) {
  const offset = String(Number(message.offset) + 1);
  await consumer.commitOffsets([{ topic, partition, offset }]); // too early
  await sleep(10);
  console.log(String(message.value));
}

async function main() {
  await consumer.connect();
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage });
}

main();
