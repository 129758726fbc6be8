#include "harness/app/explain/queue_mistakes.h"

namespace faultline::harness::mistakes {
namespace {

constexpr QueueMistakes of_rabbitmq{
    .no_ack = {"rabbitmq-auto-ack",
               "With auto-ack, RabbitMQ forgets a message as soon as it sends it. Consume with "
               "manual acks, set a prefetch with basic.qos, and send basic.ack after the work (in "
               "Spring AMQP: acknowledge-mode=auto, not none)."},
    .early_ack = {"rabbitmq-early-ack",
                  "Send basic.ack only after the message's work is done (in Celery: "
                  "task_acks_late=True). An ack with multiple=true also covers all earlier "
                  "deliveries of its channel."},
    .ack_of_failure = {"rabbitmq-ack-after-failure",
                       "After a failure, send basic.nack with requeue=true, or give the queue an "
                       "x-dead-letter-exchange and name its queue with --dead-letter (in Celery: "
                       "autoretry_for, or task_acks_on_failure_or_timeout=False)."},
    .unconfirmed = {"rabbitmq-no-confirm",
                    "Turn on publisher confirms with confirm.select, and wait for the confirm "
                    "before you acknowledge the input or respond. Publish with delivery_mode=2."},
    .transient = {"rabbitmq-transient",
                  "Only a persistent message in a durable queue survives a restart of RabbitMQ. "
                  "Declare the queue with durable=true and without exclusive or auto-delete, and "
                  "publish with delivery_mode=2."},
    .skips_backlog = {},
    .delivery_limit = {},
    .repeated_publish = {"rabbitmq-repeated-publish",
                         "RabbitMQ cannot recognise a message that is published again after a lost "
                         "confirm or a redelivery. Give it a message_id that is derived from the "
                         "input, let its consumers deduplicate by that, and test at-least-once."},
    .no_reconnect = {"rabbitmq-no-reconnect",
                     "When the connection or the channel closes, connect again and repeat "
                     "basic.consume, or end the program so that it is started again."},
    .never_acknowledged = {"rabbitmq-never-acked",
                           "Send basic.ack or basic.nack for each delivery, also after an error. "
                           "An unacknowledged message stays with its consumer, and takes a place "
                           "of the prefetch."},
    .poison = {"rabbitmq-poison-message",
               "No redelivery gets past this message. Reject it with requeue=false, and give the "
               "queue an x-dead-letter-exchange. A quorum queue can do that itself with "
               "x-delivery-limit."}};

constexpr QueueMistakes of_redis{
    .no_ack = {"redis-no-ack",
               "A pop, or XREADGROUP with NOACK, leaves nothing in Redis to recover. Use a stream "
               "with XACK, or move the message with BLMOVE and remove it with LREM after the work. "
               "If a framework pops for you, as Celery does, record the open work elsewhere and "
               "enqueue it again on a timer, or use RabbitMQ."},
    .early_ack = {"redis-early-ack",
                  "Send XACK, or remove the message from its processing list, only after its work "
                  "is done (in Celery: task_acks_late=True)."},
    .ack_of_failure = {"redis-ack-after-failure",
                       "After a failure, leave the message pending and claim it again with "
                       "XAUTOCLAIM, or push it to a key that you name with --dead-letter (in "
                       "Celery: autoretry_for)."},
    .unconfirmed = {},
    .transient = {},
    .skips_backlog = {"redis-starts-at-end",
                      "The id $ skips all entries that were added while the program was away. Read "
                      "with XREADGROUP, in a group that is created once with the id 0."},
    .delivery_limit = {},
    .repeated_publish = {"redis-repeated-write",
                         "After a lost reply or a redelivery, XADD or a push adds the record "
                         "again. Write it in one script that first checks the input's id, and that "
                         "also sends the XACK."},
    .no_reconnect = {"redis-no-reconnect",
                     "After a connection error, connect again and go on reading, or end the "
                     "program so that it is started again."},
    .never_acknowledged = {"redis-pending-not-claimed",
                           "Redis does not redeliver by itself. Claim old pending entries with "
                           "XAUTOCLAIM on a timer, or read your own with the id 0 after each "
                           "error and each start. Move the messages of a processing list back "
                           "likewise."},
    .poison = {"redis-poison-message",
               "No retry gets past this message. Add it to a key for dead letters, or log it, and "
               "then send XACK. XPENDING shows how often it was delivered."}};

constexpr QueueMistakes of_nats{
    .no_ack = {"nats-no-ack",
               "A core subscription, or a consumer with AckNone, gets each message at most once. "
               "Use a durable consumer of JetStream with AckExplicit, and Ack after the work."},
    .early_ack = {"nats-early-ack",
                  "Call Ack only after the message's work is done, and InProgress if that takes "
                  "longer than AckWait. With AckAll, an ack also covers all earlier messages."},
    .ack_of_failure = {"nats-ack-after-failure",
                       "After a failure that may pass, call Nak or NakWithDelay, and neither Ack "
                       "nor Term."},
    .unconfirmed = {"nats-no-confirm",
                    "A core publish does not tell whether a stream has the message. Publish "
                    "through JetStream, and wait for the PubAck before you acknowledge the input "
                    "or respond."},
    .transient = {"nats-memory-stream",
                  "A stream with MemoryStorage is empty after a restart of its server. Create it "
                  "with FileStorage."},
    .skips_backlog = {"nats-starts-at-end",
                      "A new consumer with DeliverNew or DeliverLast skips what arrived while the "
                      "program was away. Give the consumer a durable name, and DeliverAll."},
    .delivery_limit = {"nats-max-deliver",
                       "JetStream gives a message up after MaxDeliver attempts, and has no "
                       "dead-letter queue. Remove the limit, or publish the message at its last "
                       "attempt to a subject that you name with --dead-letter."},
    .repeated_publish = {"nats-repeated-publish",
                         "Set the header Nats-Msg-Id to an id that is derived from the input. The "
                         "stream's duplicate window must be longer than the longest outage."},
    .no_reconnect =
        {"nats-no-reconnect",
         "Clients give up after 60 attempts to reconnect. Set MaxReconnects to -1, or "
         "end the program when the connection is closed. Go on pulling after an error."},
    .never_acknowledged = {"nats-never-acked",
                           "Call Ack, Nak or Term for each message, also after an error. Pending "
                           "messages count towards MaxAckPending."},
    .poison = {"nats-poison-message",
               "No redelivery gets past this message. Publish it to a subject for dead letters, or "
               "log it, and then call Term."}};

}  // namespace

const QueueMistakes& of_queue(Protocol protocol) {
  if (protocol == Protocol::amqp) return of_rabbitmq;
  return protocol == Protocol::redis ? of_redis : of_nats;
}

std::string_view fix_of_queue_mistake(std::string_view id) {
  for (const QueueMistakes& system : {of_rabbitmq, of_redis, of_nats}) {
    for (const Mistake& known :
         {system.no_ack, system.early_ack, system.ack_of_failure, system.unconfirmed,
          system.transient, system.skips_backlog, system.delivery_limit, system.repeated_publish,
          system.no_reconnect, system.never_acknowledged, system.poison, redelivered,
          job_not_retried}) {
      if (known.id == id) return known.fix;
    }
  }
  return {};
}

}  // namespace faultline::harness::mistakes
