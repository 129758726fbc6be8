// Writes and reads a topic with kafkajs. tests/ecosystem/clients.py describes the arguments.
const fs = require("fs");
const {Kafka, logLevel} = require("kafkajs");

const [command, addresses, topic, file, transactionalId] = process.argv.slice(2);
const logCreator =
  () =>
  ({log}) =>
    console.error(JSON.stringify(log));
const kafka = new Kafka({brokers: addresses.split(","), logLevel: logLevel.WARN, logCreator});

async function write() {
  const producer = kafka.producer({idempotent: true, maxInFlightRequests: 1, transactionalId});
  await producer.connect();
  let transaction = null;
  for (const line of fs.readFileSync(file, "utf8").trim().split("\n")) {
    if (line === "commit" || line === "abort") {
      await transaction[line]();
      transaction = null;
      continue;
    }
    if (transactionalId && !transaction) transaction = await producer.transaction();
    const [key, value = null] = line.split(" ");
    await (transaction || producer).send({topic, messages: [{key, value}]});
  }
  await producer.disconnect();
}

async function read() {
  const consumer = kafka.consumer({
    groupId: topic,
    readUncommitted: false,
    maxBytesPerPartition: 300,
    maxWaitTimeInMs: 200,
  });
  await consumer.connect();
  await consumer.subscribe({topic, fromBeginning: true});
  await consumer.run({
    eachMessage: async ({message}) => console.log(`${message.key} ${message.value ?? ""}`),
  });
}

const commands = {write, read};
commands[command]();
