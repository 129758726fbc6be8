// This program joins the receiver and the sender of amqp-connection-manager's examples. It copies
// each message to another queue, and acknowledges it when the server has confirmed the copy.
import amqp from "amqp-connection-manager";

const connection = amqp.connect([process.env.AMQP_URL]);
connection.on("disconnect", ({err}) => console.error(String(err)));

const sender = connection.createChannel({
  setup: channel => channel.assertQueue("invoices", {durable: true}),
});

// A delivery tag is valid only on the channel that has delivered the message.
function copy(channel, message) {
  if (message === null) throw new Error("the server has cancelled the consumer");
  sender
    .sendToQueue("invoices", message.content, {persistent: true})
    .then(() => channel.ack(message), () => channel.nack(message))
    .catch(error => console.error(String(error)));
}

connection.createChannel({
  setup: channel => Promise.all([
    channel.assertQueue("orders", {durable: true}),
    channel.prefetch(1),
    channel.consume("orders", message => copy(channel, message)),
  ]),
});
process.once("SIGTERM", () => connection.close().then(() => process.exit(0)));
