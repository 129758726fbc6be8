// Logs in with kafkajs. tests/ecosystem/security.py describes the argument and the output.
const fs = require("fs");
const {setTimeout: sleep} = require("timers/promises");
const {Kafka, logLevel} = require("kafkajs");

const text = file => file && fs.readFileSync(file, "utf8");
const logCreator =
  () =>
  ({log}) =>
    console.error(JSON.stringify(log));

async function writeAndRead({
  bootstrap,
  authority,
  keystore,
  mechanism,
  user,
  password,
  token_file,
  topic,
  count,
}) {
  const oauthBearerProvider = async () => ({value: text(token_file)});
  const kafka = new Kafka({
    brokers: bootstrap.split(","),
    ssl: {ca: text(authority), key: text(keystore), cert: text(keystore)},
    sasl: mechanism && {mechanism, username: user, password, oauthBearerProvider},
    reauthenticationThreshold: 1000, // the default is longer than a login lasts here
    connectionTimeout: 10000,
    logLevel: logLevel.WARN,
    logCreator,
  });
  const producer = kafka.producer({idempotent: true, maxInFlightRequests: 1, retry: {retries: 5}});
  const consumer = kafka.consumer({groupId: topic, maxWaitTimeInMs: 200});
  const values = [];
  try {
    await producer.connect();
    await consumer.connect();
    await consumer.subscribe({topic, fromBeginning: true});
    await consumer.run({eachMessage: async ({message}) => values.push(`${message.value}`)});
    for (let number = 0; values.length < count; number++) {
      if (number < count)
        await producer.send({topic, messages: [{key: `${number}`, value: `${number}`}]});
      await sleep(100);
    }
    return values;
  } finally {
    await consumer.disconnect();
    await producer.disconnect();
  }
}

async function main() {
  for (const attempt of JSON.parse(text(process.argv[2]))) {
    const outcome = await writeAndRead(attempt).then(
      values => ({values}),
      error => ({error: `${error.type} ${error}`}),
    );
    console.log(JSON.stringify(outcome));
  }
}

main();
