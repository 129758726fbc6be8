// This Bull worker prints its jobs. With the argument `enqueue`, the program adds a job for each
// line of its standard input.
import {createInterface} from "node:readline";
import Queue from "bull";

const queue = new Queue("orders", {
  redis: {host: process.env.REDIS_HOST, port: 6379},
  // By default, a job fails for good when its worker has died twice.
  settings: {maxStalledCount: 100},
});
queue.on("error", error => console.error(String(error)));

if (process.argv[2] === "enqueue") {
  for await (const line of createInterface({input: process.stdin})) {
    await queue.add(JSON.parse(line), {attempts: 100, backoff: 1000});
  }
  await queue.close();
} else {
  queue.process(async job => console.log(JSON.stringify(job.data)));
  process.once("SIGTERM", () => queue.close().then(() => process.exit(0)));
}
