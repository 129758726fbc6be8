// This BullMQ worker prints its jobs, and follows the guide "Going to production". With the
// argument `enqueue`, the program adds a job for each line of its standard input.
import {createInterface} from "node:readline";
import {Queue, Worker} from "bullmq";

const connection = {host: process.env.REDIS_HOST, port: 6379};

if (process.argv[2] === "enqueue") {
  const queue = new Queue("orders", {connection});
  const retries = {attempts: 100, backoff: {type: "fixed", delay: 1000}};
  for await (const line of createInterface({input: process.stdin})) {
    await queue.add("order", JSON.parse(line), retries);
  }
  await queue.close();
} else {
  const worker = new Worker("orders", async job => console.log(JSON.stringify(job.data)), {
    connection,
    maxStalledCount: 100, // By default, a job fails for good when its worker has died twice.
  });
  worker.on("error", error => console.error(String(error)));
  process.once("SIGTERM", () => worker.close().then(() => process.exit(0)));
}
