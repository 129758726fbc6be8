// Sends 200 payments without waiting for each, and prints those that Kafka has confirmed. The
// mistake is in kafkajs 2.2.4.
const {Kafka, logLevel} = require("kafkajs");
const {setTimeout: sleep} = require("node:timers/promises");

async function main() {
  const kafka = new Kafka({
    brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","),
    logLevel: logLevel.NOTHING,
  });
  const producer = kafka.producer({idempotent: true, maxInFlightRequests: 1});
  await producer.connect();
  const pay = payment =>
    producer.send({topic: "payments", messages: [{value: payment}]}).then(
      () => console.log(`confirmed ${payment}`),
      error => console.log(`${payment} failed: ${error.message}`),
    );
  const pending = [];
  for (let number = 0; number < 200; number++) {
    pending.push(pay(`payment-${number}`));
    await sleep(20);
  }
  await Promise.all(pending);
  await producer.disconnect();
}

main();
