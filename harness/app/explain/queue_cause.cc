#include "harness/app/explain/queue_cause.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/app/explain/queue_mistakes.h"
#include "harness/app/records/channel.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

using EventKind = QueueEvent::Kind;

Explanation at_call(const mistakes::Mistake& mistake, const ServerCall* decisive,
                    std::string text) {
  Explanation explanation{std::move(text), mistake.id};
  // No thread waits for a request without a response, so a stack trace would show another line.
  if (decisive != nullptr && !decisive->is_one_way) explanation.decisive.call = decisive;
  return explanation;
}

const QueueLog* log_of_server(const AppTrace& seen, const std::string& node) {
  const std::vector<const QueueLog*> logs = queue_logs_of(seen);
  const auto found = std::ranges::find(logs, node, &QueueLog::server);
  return found == logs.end() ? nullptr : *found;
}

/// Returns the transient queue or stream that has the messages for `name`, or nullptr. Where the
/// wire does not show the route, all that the program reads, or all others, must be transient.
const QueueEvent* transient_home_of(const QueueLog& log, const std::string& name, bool is_input) {
  const bool is_routed = log.protocol == Protocol::nats || name.find('/') != std::string::npos;
  const QueueEvent* found = nullptr;
  for (const auto& [declared, event] : log.declarations) {
    const bool is_candidate =
        is_routed ? log.subscriptions.contains(declared) == is_input : declared == name;
    if (is_candidate && !event.is_transient) return nullptr;
    if (is_candidate) found = &event;
  }
  return found;
}

std::string declaration_text(const QueueEvent& declaration, const QueueLog& log) {
  return fmt::format("it declared the {} '{}' as {}",
                     log.protocol == Protocol::nats ? "stream" : "queue", declaration.name,
                     declaration.verb);
}

class MessageLoss {
 public:
  MessageLoss(const History& run, const History& baseline, const std::string& it,
              const std::string& missing_step)
      : run_(run),
        baseline_(baseline),
        seen_(run.trace()),
        it_(it),
        missing_step_(missing_step),
        log_(*queue_log_of(seen_, run.source())),
        message_(log_.messages[static_cast<std::size_t>(run.source()->receipt.position)]),
        known_(mistakes::of_queue(log_.protocol)),
        received_(run.last(Step::Kind::received)) {}

  Explanation find() const {
    const Time since = received_ != nullptr ? received_->at : Time{};
    if (const Step* ack = run_.first(Step::Kind::committed, since);
        ack != nullptr && ack->move != nullptr)
      return after_ack(*ack);
    if (message_.is_gone) return after_drop();
    if (received_ == nullptr) return {"it never received " + it_};
    if (received_->move->event.kind == EventKind::taken) return without_ack();

    const Step* failed = failure_of(received_->start);
    if (failed != nullptr && received_->move->event.style == QueueStyle::script)
      return at_call(mistakes::job_not_retried, nullptr,
                     fmt::format("its write of {} failed, and {} did not deliver the job again",
                                 it_, log_.server));
    const Step* end = run_.end_of(received_->start);
    return {fmt::format("it received {} with {}, {}, and never received it again", it_,
                        received_->move->event.verb,
                        end != nullptr ? fmt::format("{} before {}", end->text, missing_step_)
                                       : "did not write it")};
  }

 private:
  /// Returns the last write of that process that has failed since the last delivery.
  const Step* failure_of(std::size_t start) const {
    const Step* failed = run_.last(Step::Kind::failed);
    return failed != nullptr && failed->start == start && failed->at >= received_->at ? failed
                                                                                      : nullptr;
  }

  static std::optional<Time> response_to(const Step& step) {
    if (step.exchange != nullptr) return step.exchange->responded;
    return step.call != nullptr ? step.call->responded : step.at;
  }

  Explanation without_ack() const {
    const std::string took =
        fmt::format("it received {} with {}, which leaves nothing in {} to deliver again", it_,
                    received_->move->event.verb, log_.server);
    if (const Step* end = run_.end_of(received_->start))
      return at_call(known_.no_ack, nullptr,
                     fmt::format("{}, and {} before {}", took, end->text, missing_step_));
    if (!received_->is_known)
      return at_call(known_.no_ack, nullptr,
                     took + ", and the connection broke before the program saw it");
    if (failure_of(received_->start) != nullptr)
      return at_call(known_.no_ack, nullptr, took + ", and did not repeat its write, which failed");
    const bool had_outage = seen_.has_outage_between(received_->at, received_->at + 1s);
    return at_call(had_outage ? known_.no_ack : mistakes::Mistake(), nullptr,
                   took + ", and never wrote it");
  }

  Explanation after_ack(const Step& ack) const {
    const QueueEvent& event = ack.move->event;
    const std::string acked = fmt::format(
        "it {} {} with {}{}", event.kind == EventKind::rejected ? "dropped" : "acknowledged", it_,
        event.verb, event.is_cumulative ? " for a later message" : "");
    const Step* end = run_.end_of(ack.start);
    const Step* failed = failure_of(ack.start);

    // The baseline shows the order in which the program means to do things.
    const Step* usual_ack = baseline_.first(Step::Kind::committed);
    const Step* usual_write = baseline_.last(Step::Kind::written);
    const bool is_early = usual_ack != nullptr && usual_write != nullptr &&
                          usual_ack->at < response_to(*usual_write).value_or(usual_write->at);
    const ServerCall* publish = usual_write != nullptr ? usual_write->call : nullptr;
    const QueueLog* target = publish != nullptr && publish->kind == &request_kinds::publish
                                 ? log_of_server(seen_, publish->server)
                                 : nullptr;

    // Requests without responses may leave on two connections in either order.
    if (target != nullptr && target->protocol != Protocol::redis &&
        event.kind == EventKind::acknowledged &&
        (publish->is_one_way || (is_early && usual_write->at <= usual_ack->at)))
      return at_call(
          mistakes::of_queue(target->protocol).unconfirmed, ack.call,
          acked + " without a confirm of its publish. It waits for none in the baseline either");
    if (is_early && event.kind == EventKind::acknowledged) {
      return at_call(known_.early_ack, ack.call,
                     end != nullptr
                         ? fmt::format("{}, and {} before {}", acked, end->text, missing_step_)
                         : acked + " before its write, which then did not succeed");
    }

    if (failed != nullptr && failed->at <= ack.at)
      return at_call(known_.ack_of_failure, ack.call, acked + ", although its write had failed");
    if (std::optional<Explanation> skipped = as_already_seen(ack)) return *skipped;
    if (seen_.has_outage_between(received_->at, ack.at) && event.kind != EventKind::acknowledged)
      return at_call(known_.ack_of_failure, ack.call, acked + " while a server was out of reach");
    if (seen_.has_outage_between(received_->at, ack.at) &&
        (end == nullptr || end->at > ack.at + 1s))
      return at_call(
          known_.ack_of_failure, ack.call,
          acked + ", although no write of it had succeeded. A server was out of reach meanwhile");
    if (end != nullptr)
      return at_call(event.is_cumulative ? known_.early_ack : mistakes::Mistake(), ack.call,
                     fmt::format("{}, and {} before {}", acked, end->text, missing_step_));
    return at_call({}, ack.call, acked + ", and never wrote it");
  }

  std::optional<Explanation> as_already_seen(const Step& ack) const {
    const auto is_earlier_mark = [&](const Step& step) {
      return step.kind == Step::Kind::stored && step.move == nullptr && step.call != nullptr &&
             step.at < received_->at;
    };
    const auto mark = std::ranges::find_if(run_.steps(), is_earlier_mark);
    if (mark == run_.steps().end()) return std::nullopt;
    return at_call(mistakes::early_mark, mark->call,
                   fmt::format("it noted {} in {} before it had written it. At the next delivery "
                               "it sent {} without a write",
                               it_, mark->call->server, ack.move->event.verb));
  }

  Explanation after_drop() const {
    const bool was_restarted = log_.was_restarted_after(run_.source()->written);
    const QueueEvent* home = transient_home_of(log_, message_.name, /*is_input=*/true);
    if (home != nullptr &&
        (was_restarted || (home->ends_with_connection && log_.has_lost_connection)))
      return at_call(known_.transient, nullptr,
                     fmt::format("{}, and {} was gone after {}", declaration_text(*home, log_), it_,
                                 was_restarted ? "the restart of " + log_.server
                                               : "its connection had closed"));
    if (message_.is_transient && was_restarted)
      return at_call(
          known_.transient, nullptr,
          fmt::format(
              "{} was enqueued as a transient message, and was gone after the restart of {}", it_,
              log_.server));

    const std::int64_t deliveries = std::ranges::count_if(message_.moves, &QueueMove::is_delivery);
    const QueueEvent* consumer = consumer_of_message();
    if (consumer != nullptr && consumer->limit > 0 && deliveries >= consumer->limit)
      return at_call(
          known_.delivery_limit, nullptr,
          fmt::format("it received {} {} without an Ack, and its consumer has MaxDeliver={}", it_,
                      counted(deliveries, "time"), consumer->limit));
    if (deliveries > 0)
      return {
          fmt::format("it received {} {} without an ack, and then {} no longer had it. If the "
                      "server has made it a "
                      "dead letter, name that queue with --dead-letter",
                      it_, counted(deliveries, "time"), log_.server)};

    const QueueEvent& subscription = *log_.subscription_for(message_.name);
    const std::string never =
        fmt::format("it never received {}, and {} is not going to deliver it", it_, log_.server);
    if (subscription.needs_no_ack || (consumer != nullptr && consumer->needs_no_ack))
      return at_call(known_.no_ack, nullptr,
                     fmt::format("{}. It reads with {} and no ack, so a message is lost if it is "
                                 "sent while the program is away",
                                 never, subscription.verb));
    // A tag and the name of a consumer both begin with their stream.
    const auto begins_at_end = [this](const auto& one) {
      const auto& [name, configuration] = one;
      return configuration.begins_at_end &&
             message_.tag.starts_with(name.substr(0, name.find(' ')) + " ");
    };
    if (subscription.begins_at_end || std::ranges::any_of(log_.configurations, begins_at_end))
      return at_call(known_.skips_backlog, nullptr,
                     never + ". It asks to begin at the end of the stream");
    return {never + (was_restarted ? ". The server had confirmed it before its restart" : "")};
  }

  /// Returns the consumer of JetStream that has delivered the message, or else one of its stream.
  const QueueEvent* consumer_of_message() const {
    if (log_.protocol != Protocol::nats) return nullptr;
    const std::string stream = message_.tag.substr(0, message_.tag.find(' ') + 1);
    const auto own =
        log_.configurations.lower_bound(received_ != nullptr ? received_->move->event.via : stream);
    return own != log_.configurations.end() && own->first.starts_with(stream) ? &own->second
                                                                              : nullptr;
  }

  const History& run_;
  const History& baseline_;
  const AppTrace& seen_;
  const std::string& it_;
  const std::string& missing_step_;
  const QueueLog& log_;
  const TrackedMessage& message_;
  const mistakes::QueueMistakes& known_;
  const Step* const received_;  // The last delivery.
};

std::string name_of(const TrackedMessage& message, const AppTrace& seen) {
  const InputIds& ids = seen.identity.input_ids();
  return !message.inputs.empty() && ids.has_id(message.inputs.front())
             ? ids.id_of(message.inputs.front())
             : quoted_bytes(message.body);
}

std::optional<Explanation> cause_of_waiting_in(const QueueLog& log, const AppTrace& seen) {
  const mistakes::QueueMistakes& known = mistakes::of_queue(log.protocol);
  const auto first = std::ranges::find_if(log.messages, [&](const TrackedMessage& one) {
    return one.is_confirmed && !log.is_acknowledged(one);
  });
  const bool has_input_left = first != log.messages.end() || seen.requests.is_waiting;
  if (log.cancellation && !seen.starts[log.cancellation->start].ended && has_input_left)
    return at_call(known.no_reconnect, nullptr,
                   fmt::format("its subscription at {} ended ({}). The process kept running, and "
                               "never subscribed again",
                               log.server, log.cancellation->event.verb));
  if (log.cancellation && !seen.starts.back().ended && has_input_left)
    return at_call(known.no_reconnect, nullptr,
                   fmt::format("it {}. Its next process kept running, and never subscribed at {}",
                               how_it_ended(seen.starts[log.cancellation->start]), log.server));
  if (first == log.messages.end() || first->moves.empty()) return std::nullopt;

  const std::string it = name_of(*first, seen);
  const auto is_recent_delivery = [&](const QueueMove& move) {
    return move.is_delivery() && move.at > seen.last_progress;
  };
  if (const std::int64_t count = std::ranges::count_if(first->moves, is_recent_delivery); count > 2)
    return Explanation{
        fmt::format("it received {} {} more times, and never acknowledged it", it, count)};
  if (first->holds.empty()) return std::nullopt;

  const QueueMove& hold = first->holds.begin()->second;
  std::string text = fmt::format("it received {} with {}, and ", it, hold.event.verb);
  if (hold.event.kind == EventKind::parked)
    text = fmt::format("it kept {} in '{}', and ", it, hold.event.name);
  const ProgramStart& holder = seen.starts[hold.start];
  text += holder.ended ? how_it_ended(holder) + " before its ack" : "never acknowledged it";
  if (log.protocol == Protocol::redis)
    text += first->tag.empty() ? ". Nothing moved it back to its queue"
                               : ". Nothing claimed the pending entry";
  if (log.prefetch > 0) text += fmt::format(". Its prefetch is {}", log.prefetch);

  Explanation explanation{text,
                          hold.event.kind == EventKind::parked ? "" : known.never_acknowledged.id};
  if (hold.call) explanation.calls = {&seen.calls[*hold.call]};
  return explanation;
}

}  // namespace

std::optional<Explanation> cause_of_lost_publish(const History& run, const std::string& it) {
  const Step* written = run.last(Step::Kind::written);
  const Step* step = written != nullptr ? written : run.last(Step::Kind::failed);
  if (step == nullptr || step->call == nullptr || step->call->kind != &request_kinds::publish)
    return std::nullopt;

  const AppTrace& seen = run.trace();
  const ServerCall& publish = *step->call;
  const QueueLog* log = log_of_server(seen, publish.server);
  if (log == nullptr) return std::nullopt;
  const mistakes::QueueMistakes& known = mistakes::of_queue(log->protocol);
  const std::string name = publish.text.substr(publish.text.find(' ') + 1);
  const bool was_restarted = log->was_restarted_after(publish.sent);

  if (const QueueEvent* home = transient_home_of(*log, name, /*is_input=*/false);
      home != nullptr && written != nullptr && was_restarted)
    return at_call(known.transient, nullptr,
                   fmt::format("{}, and {} was gone after the restart of {}",
                               declaration_text(*home, *log), it, log->server));

  // An ack that precedes the publish is the cause, whatever becomes of the publish.
  const Step* ack = run.last(Step::Kind::committed);
  if (written == nullptr && (ack == nullptr || ack->at < publish.sent)) return std::nullopt;
  const bool is_transient = std::ranges::any_of(
      log->transient_publishes, [&](std::size_t call) { return &seen.calls[call] == &publish; });
  if (publish.is_one_way)
    return at_call(known.unconfirmed, &publish,
                   fmt::format("it published {} without asking for a confirm{}, and {}", it,
                               is_transient ? ", as a transient message" : "",
                               !publish.has_left ? "the message never reached " + log->server
                                                 : log->server + " does not have it"));
  if (written != nullptr && is_transient && was_restarted)
    return at_call(
        known.transient, &publish,
        fmt::format(
            "it published {} as a transient message, which was gone after the restart of {}", it,
            log->server));
  return std::nullopt;
}

Explanation cause_of_lost_message(const History& run, const History& baseline,
                                  const std::string& it, const std::string& missing_step) {
  return MessageLoss(run, baseline, it, missing_step).find();
}

std::string reason_of_redelivery(const History& run, const Step& first, const Step& delivery) {
  const Step* ack = run.last(Step::Kind::committed, delivery.at);
  const Step* returned = run.last(Step::Kind::returned, delivery.at);
  const Step* end = run.end_of(first.start);
  if (returned != nullptr && returned->move->event.kind == EventKind::requeued)
    return "sent the message back with " + returned->move->event.verb;
  if (ack != nullptr && ack->move != nullptr)
    return "the server did not keep its " + ack->move->event.verb;
  if (end != nullptr && end->at <= delivery.at) return end->text + " before its ack";
  return returned != nullptr ? "lost its channel before its ack"
                             : "had not acknowledged it in time";
}

const mistakes::Mistake& mistake_of_repetition(const AppTrace& seen, const ServerCall& write) {
  if (write.protocol == Protocol::http) return mistakes::no_idempotency_key;
  if (is_http(*write.kind) || write.protocol == Protocol::mongodb) return mistakes::random_name;
  const QueueLog* log =
      write.kind == &request_kinds::publish ? log_of_server(seen, write.server) : nullptr;
  if (log != nullptr) return mistakes::of_queue(log->protocol).repeated_publish;

  const auto is_queued = [&](const FedRecord& one) { return queue_log_of(seen, &one) != nullptr; };
  return !seen.input.empty() && is_queued(seen.input.front()) ? mistakes::redelivered
                                                              : mistakes::write_not_idempotent;
}

std::optional<Explanation> cause_of_waiting_input(const AppTrace& seen) {
  for (const QueueLog* log : queue_logs_of(seen)) {
    if (std::optional<Explanation> found = cause_of_waiting_in(*log, seen)) return found;
  }
  return std::nullopt;
}

const mistakes::Mistake& mistake_of_poison(const AppTrace& seen) {
  const auto bad = std::ranges::find_if(seen.input, [&](const FedRecord& one) {
    return one.inputs == std::vector{*seen.disturbance.bad_input};
  });
  const QueueLog* log = bad == seen.input.end() ? nullptr : queue_log_of(seen, &*bad);
  return log != nullptr ? mistakes::of_queue(log->protocol).poison : mistakes::poison_record;
}

std::string hint_from_queues(const Program& program, const AppTrace& seen) {
  constexpr std::size_t names_max = 5;
  for (const QueueLog* log : queue_logs_of(seen)) {
    if (!log->messages.empty() && !log->first_delivery)
      return fmt::format("It received none of the messages for '{}'; check the name in --reads.",
                         log->messages.front().name);

    const std::string prefix = log->server.substr(0, log->server.rfind('-')) + ":";
    std::vector<std::string> others;
    for (const auto& [name, event] : log->destinations) {
      if (std::ranges::count(outputs_of(program), prefix + name) == 0 && others.size() < names_max)
        others.push_back("'" + prefix + name + "'");
    }
    const auto is_here = [&](const std::string& output) { return output.starts_with(prefix); };
    if (!others.empty() && std::ranges::any_of(program.writes, is_here))
      return fmt::format("It published to {}; check the name in --writes.", listed(others));
  }
  return {};
}

}  // namespace faultline::harness
