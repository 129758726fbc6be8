// What Faultline knows of NATS and JetStream. docs/reference/mistakes.md explains its mistakes.

#include <re2/re2.h>
#include "app/queues/queue_log.h"
#include "app/servers/nats/nats.h"

namespace faultline::harness {
namespace {

// A stream that the program declares is left to it, also if it does not survive a fault.
bool lacks_stream(const QueueLog& log, const std::string& name, const QueueEvent& event) {
  const auto is_transient = [](const auto& one) { return one.second.is_transient; };
  if (log.last_restart && std::ranges::any_of(log.declarations, is_transient)) return false;
  if (event.kind == QueueEvent::Kind::published) return matches_subject(name, event.name);
  return event.style == QueueStyle::broadcast && matches_subject(event.name, name);
}

std::vector<std::string> subjects_of(const QueueLog& log, const QueueEvent& stream) {
  std::vector<std::string> subjects;
  for (const auto& [consumer, settings] : log.configurations) {
    std::string subject = settings.subject;
    if (subject.empty() && log.declarations.contains(stream.name))
      subject = log.declarations.at(stream.name).subject;
    RE2::GlobalReplace(&subject, "[*>]", "test");
    if (consumer.starts_with(stream.name + " ") && !subject.empty()) subjects.push_back(subject);
  }
  return subjects;
}

constexpr std::string_view nats_transient_fix =
    "A stream with MemoryStorage is empty after a restart of its server. Create it with "
    "FileStorage.";

std::vector<Fix> nats_fixes() {
  using enum Mistake;
  using enum Fix::Side;
  return {
      {no_ack, input, "nats-no-ack",
       "A core subscription, or a consumer with AckNone, gets each message at most once. Use a "
       "durable consumer of JetStream with AckExplicit, and Ack after the work."},
      {early_ack, input, "nats-early-ack",
       "Call Ack, or delete the message, only after its work is done. Call InProgress if that "
       "takes longer than AckWait. With AckAll, an ack also covers all earlier messages."},
      {ack_of_failure, input, "nats-ack-after-failure",
       "After a failure that may pass, call Nak or NakWithDelay, and neither Ack nor Term."},
      {unconfirmed, output, "nats-no-confirm",
       "A core publish does not tell whether a stream has the message. Publish through JetStream, "
       "and wait for the PubAck before you acknowledge the input or respond."},
      {transient_input, input, "nats-memory-stream", nats_transient_fix},
      {transient_output, output, "nats-memory-stream", nats_transient_fix},
      {starts_at_end, input, "nats-starts-at-end",
       "A new consumer with DeliverNew or DeliverLast skips what arrived while the program was "
       "away. Give the consumer a durable name, and DeliverAll."},
      {delivery_limit, input, "nats-max-deliver",
       "JetStream gives a message up after MaxDeliver attempts, and has no dead-letter queue. "
       "Remove the limit, or publish the message at its last attempt to a subject that you name "
       "with --dead-letter."},
      {repeated_write,
       output,
       "nats-repeated-publish",
       "Set the header Nats-Msg-Id to an id that is derived from the input. The stream's duplicate "
       "window must be longer than the longest outage.",
       {Trait::publish}},
      {no_reconnect, input, "nats-no-reconnect",
       "Clients give up after 60 attempts to reconnect. Set MaxReconnects to -1, or end the "
       "program when the connection is closed. Go on pulling after an error, and create an "
       "ephemeral consumer again when it is gone."},
      {never_acknowledged, input, "nats-never-acked",
       "Call Ack, Nak or Term for each message, also after an error. Pending messages count "
       "towards MaxAckPending. If the thread dump shows that your handler still waits, give that "
       "wait a timeout."},
      {poison, input, "nats-poison-message",
       "No redelivery gets past this message. Publish it to a subject for dead letters, or log it, "
       "and then call Term."},
      {position_past_failure, input, "nats-position-past-failure",
       "An ordered or ephemeral consumer does not deliver a message again. Repeat the failed write "
       "before you take the next message, or use a durable consumer and Ack after the work."}};
}

std::vector<ClientSetting> nats_settings() {
  return {{"nats-max-deliver", "the limit of deliveries (MaxDeliver)", "max deliver", R"([^-]\b\d)",
           ""},
          {"nats-no-ack", "the ack policy", "ack none|ack policy", "none", ""},
          {"nats-starts-at-end", "the deliver policy", "deliver (new|last|policy)", "new|last", ""},
          {"nats-memory-stream", "the storage of the stream",
           R"(memory storage|storage.{1,20}memory)", R"((memory|storage|true)\W*$)", ""}};
}

}  // namespace

const ServerKind& nats_kind() {
  static const QueueRules rules{.connect = connect_to_nats,
                                .noun = "stream",
                                .counts_held_messages = true,
                                .is_routed = [](const std::string&) { return true; },
                                .must_create = lacks_stream,
                                .names_of = subjects_of,
                                .wildcard = ">"};
  static const ServerKind kind{.name = "nats",
                               .protocol = "nats",
                               .usual_address = ":4222$|nats",
                               .make_wire = make_nats_protocol,
                               .errors = nats_errors(),
                               .make_injector = make_nats_injector,
                               .requires_each_error = true,
                               .queues = &rules,
                               .fixes = nats_fixes(),
                               .settings = nats_settings(),
                               .needs = {{"said: (stream|consumer) not found",
                                          "Check the name, or create it with --setup 'nats:stream "
                                          "NAME SUBJECT' or 'nats:consumer STREAM NAME'."}},
                               .compose = {.images = {{"nats"}}, .has_other_ports = true}};
  return kind;
}

}  // namespace faultline::harness
