// This durable JetStream consumer prints each message, and then acknowledges it.
import nats from "nats";

const connection = await nats.connect({servers: process.env.NATS_URL, maxReconnectAttempts: -1});
process.once("SIGTERM", () => connection.close().then(() => process.exit(0)));

const options = nats.consumerOpts();
options.durable("published");
options.manualAck();
options.ackExplicit();
options.deliverTo(nats.createInbox());

const codec = nats.StringCodec();
for await (const message of await connection.jetstream().subscribe("orders.new", options)) {
  console.log(codec.decode(message.data));
  message.ack();
}
