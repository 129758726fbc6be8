// Adds a job for each line of the standard input. With FAULTY=1 a job has BullMQ's default, which
// is a single attempt.
import { createInterface } from "node:readline";
import { Queue } from "bullmq";

const retries = { attempts: 1000, backoff: { type: "fixed", delay: 60_000 } };
const queue = new Queue("charges", {
  connection: { host: process.env.REDIS_HOST },
  defaultJobOptions: process.env.FAULTY ? {} : retries,
});
for await (const line of createInterface({ input: process.stdin })) {
  await queue.add("charge", JSON.parse(line));
}
await queue.close();
