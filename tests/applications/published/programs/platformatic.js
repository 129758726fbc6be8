// This consumer prints a stream of @platformatic/kafka. It exits with 1 if the stream ends because
// a Fetch was fenced repeatedly. After any other error it exits with 0, and is restarted.
import {Consumer} from "@platformatic/kafka";

const isFenced = error =>
  error?.apiId === "FENCED_LEADER_EPOCH" || (error?.errors ?? []).some(isFenced);

process.on("uncaughtException", error => {
  const attempts = /failed \d+ times/.test(error.message) ? error.errors : [];
  console.error(String(error));
  process.exit(attempts.filter(isFenced).length > 1 ? 1 : 0);
});

const consumer = new Consumer({
  clientId: "published",
  groupId: "published",
  bootstrapBrokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","),
  sessionTimeout: 10000,
  rebalanceTimeout: 20000,
  heartbeatInterval: 3000,
  maxWaitTime: 500,
});
const stream = await consumer.consume({
  topics: ["in"],
  mode: "committed",
  fallbackMode: "earliest",
  autocommit: false,
});
for await (const message of stream) {
  console.log(String(message.value));
  await message.commit();
}
