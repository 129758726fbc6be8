// Charges each order through a payment service.
import { Worker } from "bullmq";

async function charge(job) {
  const response = await fetch("http://payments:8080/charges", {
    method: "POST",
    headers: { "Idempotency-Key": job.data.id },
    body: JSON.stringify(job.data),
  });
  if (!response.ok) throw new Error(`the payment service said ${response.status}`);
}

const worker = new Worker("charges", charge, {
  connection: { host: process.env.REDIS_HOST },
  maxStalledCount: 100, // By default, a job fails for good when its worker has died twice.
});
worker.on("error", (error) => console.error(error.message));
process.on("SIGTERM", () => worker.close().then(() => process.exit()));
