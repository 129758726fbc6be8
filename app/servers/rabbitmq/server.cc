// What Faultline knows of RabbitMQ. docs/reference/mistakes.md explains its mistakes.

#include <re2/re2.h>
#include "app/queues/queue_log.h"
#include "app/servers/rabbitmq/rabbitmq.h"

namespace faultline::harness {
namespace {

bool names_exchange(const std::string& name) { return name.find('/') != std::string::npos; }

// A queue that the program declares is left to it, also if it does not survive a fault.
bool lacks_queue(const QueueLog& log, const std::string& name, const QueueEvent& event) {
  if (!names_exchange(name)) return event.name == name && !log.declarations.contains(name);
  return event.kind == QueueEvent::Kind::published &&
         event.name.starts_with(name.substr(0, name.find('/') + 1));
}

constexpr std::string_view rabbitmq_transient_fix =
    "Only a persistent message in a durable queue survives a restart of RabbitMQ. Declare the "
    "queue with durable=true and without exclusive or auto-delete, and publish with "
    "delivery_mode=2.";

std::vector<Fix> rabbitmq_fixes() {
  using enum Mistake;
  using enum Fix::Side;
  return {{no_ack, input, "rabbitmq-auto-ack",
           "With auto-ack, RabbitMQ forgets a message as soon as it sends it. Consume with manual "
           "acks, set a prefetch with basic.qos, and send basic.ack after the work[java: (in "
           "Spring AMQP: acknowledge-mode=auto, not none)]."},
          {early_ack, input, "rabbitmq-early-ack",
           "Send basic.ack only after the message's work is done[celery: (in Celery: "
           "task_acks_late=True)]. An ack with multiple=true also covers all earlier deliveries of "
           "its channel."},
          {ack_of_failure, input, "rabbitmq-ack-after-failure",
           "After a failure, send basic.nack with requeue=true, or give the queue an "
           "x-dead-letter-exchange and name its queue with --dead-letter[celery: (in Celery: "
           "autoretry_for, or task_acks_on_failure_or_timeout=False)]."},
          {unconfirmed, output, "rabbitmq-no-confirm",
           "Turn on publisher confirms with confirm.select, and wait for the confirm before you "
           "acknowledge the input or respond. Publish with delivery_mode=2."},
          {transient_input, input, "rabbitmq-transient", rabbitmq_transient_fix},
          {transient_output, output, "rabbitmq-transient", rabbitmq_transient_fix},
          {repeated_write,
           output,
           "rabbitmq-repeated-publish",
           "RabbitMQ cannot recognise a message that is published again after a lost confirm or a "
           "redelivery. Give it a message_id that is derived from the input, let its consumers "
           "deduplicate by that, and test at-least-once.",
           {Trait::publish}},
          {no_reconnect, input, "rabbitmq-no-reconnect",
           "When the connection or the channel closes, or the server sends basic.cancel, connect "
           "again and repeat basic.consume, or end the program so that it is started again."},
          {never_acknowledged, input, "rabbitmq-never-acked",
           "Send basic.ack or basic.nack for each delivery, also after an error. An unacknowledged "
           "message stays with its consumer, and takes a place of the prefetch. If the thread dump "
           "shows that your handler still waits, give that wait a timeout."},
          {poison, input, "rabbitmq-poison-message",
           "No redelivery gets past this message. Reject it with requeue=false, and give the queue "
           "an x-dead-letter-exchange. A quorum queue can do that itself with x-delivery-limit."},
          {new_queue, input, "rabbitmq-new-queue",
           "A queue without a name is a new one at each start. Declare a durable queue with a "
           "fixed name, so that the next process gets what the last one has left."}};
}

// The clients for Go and Java take most of these by position.
std::vector<ClientSetting> rabbitmq_settings() {
  return {
      {"rabbitmq-auto-ack", "automatic acks",
       R"(\b(auto|no) ack|acknowledge mode|basic(Consume|Get)\([^,]*,\s*true|(\.|basic_)Consume(WithContext\(\w+,|\()([^,]*,){2}(\s|//.*)*true)",
       "true|none", ""},
      {"rabbitmq-early-ack", "when a task is acknowledged (task_acks_late)", "acks late", "false",
       "package:celery", true},
      {"rabbitmq-no-confirm", "publisher confirms",
       R"(publisher confirm(s| type)?|confirm (delivery|select|channel|publish)|\.Confirm\()",
       R"(^\w.*(false|none))", "java go package:amqp package:pika package:amqplib"},
      {"rabbitmq-transient", "whether queues and messages are durable",
       R"(\b(durable|persistent|delivery mode)|(QueueDeclare|new\sQueue)\([^,]*,(\s|//.*)*false)",
       R"(false|^delivery.*(\b1|transient))", "package:pika"}};
}

// A queue that is new at each start gets its input through the exchanges to which it is bound.
std::vector<std::string> routes_to(const QueueLog& log, const QueueEvent& queue) {
  const auto declared = log.declarations.find(queue.name);
  const bool is_temporary =
      declared != log.declarations.end() && declared->second.ends_with_connection;
  if (!is_temporary && !queue.name.starts_with("amq.gen-")) return {queue.name};

  std::vector<std::string> routes;
  for (const auto& [name, route] : log.bindings) {
    if (name == queue.name) RE2::GlobalReplace(&routes.emplace_back(route), "[*#]", "test");
  }
  return routes;
}

}  // namespace

const ServerKind& rabbitmq_kind() {
  static const QueueRules rules{
      .connect = connect_to_rabbitmq,
      .requeues_on_disconnect = true,
      .counts_by_subscription = true,
      .read_removes = true,
      .is_routed = names_exchange,
      .must_create = lacks_queue,
      .is_transient =
          [](const RecordedRequest& publish) { return !is_persistent_in_amqp(publish.at(2)); },
      .names_of = routes_to,
      .wildcard = "#"};
  static const ServerKind kind{
      .name = "rabbitmq",
      .protocol = "amqp",
      .usual_address = ":5672$|rabbit",
      .make_wire = make_amqp_protocol,
      .errors = amqp_errors(),
      .make_injector = make_amqp_injector,
      .requires_each_error = true,
      .queues = &rules,
      .fixes = rabbitmq_fixes(),
      .settings = rabbitmq_settings(),
      .libraries = {{"celery", "py-amqp"}, {"java", "\4Java"}, {"go", "\6golang"}},
      .needs = {{R"(NOT_FOUND - no queue '([\w.-]+)')",
                 "Check the name, or create it with --setup 'rabbitmq:queue NAME'.", R"(queue \1)"},
                {R"(NOT_FOUND - no exchange '([^']*)')",
                 "Check the name, or create it with --setup 'rabbitmq:exchange NAME TYPE'.",
                 R"(exchange \1 topic)"}},
      .compose = {.images = {{"rabbitmq"}},
                  .user = "RABBITMQ_DEFAULT_USER,RABBITMQ_USERNAME",
                  .password = "RABBITMQ_DEFAULT_PASS,RABBITMQ_PASSWORD",
                  .database = "RABBITMQ_DEFAULT_VHOST",
                  .has_other_ports = true}};
  return kind;
}

}  // namespace faultline::harness
