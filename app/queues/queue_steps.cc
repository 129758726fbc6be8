// What a QueueLog says about a record, a stall and an empty baseline (trace/server_log.h).

#include <fmt/format.h>

#include <algorithm>
#include "app/queues/queue_log.h"
#include "app/trace/trace_view.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

using Action = Step::Action;

/// Returns the transient queue or stream that has the messages for `name`, or nullptr. Where the
/// wire does not show the route, all that the program reads, or all others, must be transient.
const QueueEvent* transient_home_of(const QueueLog& log, const std::string& name, bool is_input) {
  const QueueEvent* found = nullptr;
  for (const auto& [declared, event] : log.declarations) {
    const bool is_candidate = log.rules.is_routed(name)
                                  ? log.subscriptions.contains(declared) == is_input
                                  : declared == name;
    if (is_candidate && !event.is_transient) return nullptr;
    if (is_candidate) found = &event;
  }
  return found;
}

/// Adds what may have cost the server a message for `name` that it got at `stored`.
void add_circumstances(const QueueLog& log, const std::string& name, Time stored, Traits traits,
                       Steps& steps) {
  if (log.was_restarted_after(stored))
    steps.push_back(
        {Action::restarted, *log.last_restart, 0, "the restart of " + log.server, "", traits});

  const QueueEvent* home = transient_home_of(log, name, traits.has(Trait::of_input));
  if (home == nullptr) return;
  steps.push_back(
      {Action::declared,
       {},
       0,
       fmt::format("declared the {} '{}' as {}", log.rules.noun, home->name, home->verb),
       "",
       traits.add(Trait::exclusive, home->ends_with_connection)});
  if (log.has_lost_connection) steps.push_back({Action::disconnected, stored});
}

/// Returns why the server may not deliver the message, although nothing has acknowledged it.
Step drop_of(const QueueLog& log, const TrackedMessage& message) {
  // A tag and the name of a consumer both begin with their stream.
  const std::string stream = message.tag.substr(0, message.tag.find(' ') + 1);
  const auto delivery = std::ranges::find_if(message.moves, &QueueMove::is_delivery);
  const auto own = log.configurations.lower_bound(
      delivery != message.moves.end() ? delivery->event.via : stream);
  const bool has_consumer =
      !stream.empty() && own != log.configurations.end() && own->first.starts_with(stream);
  const QueueEvent& subscription = *log.subscription_for(message.name);
  const QueueEvent& reader = has_consumer ? own->second : subscription;

  const auto begins_at_end = [&](const auto& one) {
    return one.second.begins_at_end &&
           message.tag.starts_with(one.first.substr(0, one.first.find(' ')) + " ");
  };
  const std::int64_t deliveries = std::ranges::count_if(message.moves, &QueueMove::is_delivery);
  Step step{.action = Action::dropped,
            .text = log.server + " was not going to deliver it",
            .phrase = subscription.verb};
  step.traits.add(Trait::transient, message.is_transient)
      .add(Trait::at_limit, reader.limit > 0 && deliveries >= reader.limit)
      .add(Trait::forgotten,
           subscription.needs_no_ack || (reader.needs_no_ack && !reader.is_transient))
      .add(Trait::from_end,
           subscription.begins_at_end || std::ranges::any_of(log.configurations, begins_at_end));
  if (step.traits.has(Trait::at_limit)) step.phrase = fmt::format("MaxDeliver={}", reader.limit);
  return step;
}

Step meaning_of(const QueueLog& log, const TrackedMessage& message, const QueueEvent& event) {
  using enum QueueEvent::Kind;
  const std::string how =
      " with " + event.verb + (event.is_cumulative ? " for a later message" : "");
  const auto step = [](Action action, const std::string& verb, const std::string& rest,
                       Traits traits = {}) {
    return Step{action, {}, 0, verb + " it" + rest, verb + " {it}" + rest, traits};
  };

  switch (event.kind) {
    case parked: return step(Action::stored, "kept", how + " " + event.name);
    case acknowledged:
      return step(Action::committed, "acknowledged", how,
                  Traits().add(Trait::cumulative, event.is_cumulative));
    case deleted: return step(Action::committed, "deleted", how);
    case rejected: return step(Action::committed, "dropped", how);
    case requeued: return step(Action::returned, "sent", " back" + how, {Trait::requeued});
    case released:
      return {Action::returned, {}, 0, fmt::format("{} took it back: {}", log.server, event.verb)};
    case gone: return drop_of(log, message);
    default: break;
  }

  const bool is_by_script = event.style == QueueStyle::script;
  return step(
      Action::received, "received", how,
      Traits()
          .add(Trait::forgotten, event.kind == taken && !event.is_transient)
          .add(Trait::by_script, is_by_script)
          .add(Trait::by_position, event.is_transient || (event.kind == read && !is_by_script)));
}

Step step_of(const QueueLog& log, TraceView<const ProcessTrace, const WireTrace> trace,
             const TrackedMessage& message, const QueueMove& move) {
  Step step = meaning_of(log, message, move.event);
  step.at = move.at;
  step.start = step.action == Action::dropped ? trace.processes().start_at(move.at) : move.start;
  step.traits.add(Trait::queued);
  step.kind = &log.kind;
  step.server = log.server;
  if (!move.call) return step;

  const ServerCall& call = trace.wire().calls[*move.call];
  if (!move.is_delivery()) step.at = call.sent;
  step.request = &call;
  step.responded = call.responded;
  step.traits.add(Trait::one_way, call.is_one_way);
  if (!call.error.empty()) step.text += ", and got " + call.error;
  if (call.responded) return step;

  step.outcome = Step::Outcome::unknown;
  step.text += move.is_delivery() ? ", but did not get to see it" : ", without a response";
  return step;
}

/// Adds a deletion as the commit of the input, unless the server had already let go of it.
void add_deletion(Step deletion, Steps& steps) {
  const auto is_same_request = [&](const Step& one) {
    return one.request != nullptr && one.request == deletion.request;
  };
  std::erase_if(
      steps, [&](const Step& one) { return is_same_request(one) && one.action == Action::marked; });

  bool was_read = false;
  bool was_let_go = false;
  for (const Step& step : steps) {
    if (step.action == Action::committed && is_same_request(step)) return;
    if (step.at > deletion.at) continue;
    if (step.action == Action::received || step.action == Action::read_back)
      was_read = was_read || step.start == deletion.start;
    if (step.action == Action::received) was_let_go = step.traits.has(Trait::forgotten);
    if (step.action == Action::committed || step.action == Action::dropped) was_let_go = true;
  }
  if (was_let_go) deletion.action = Action::marked;
  deletion.traits.add(Trait::blind, !was_read);
  steps.push_back(std::move(deletion));
}

/// Adds the other writes that have the server's own id of the message, such as a script or a stored
/// position. The wire does not show what they mean.
void add_mentions(const QueueLog& log, const TrackedMessage& message, const WireTrace& wire,
                  Steps& steps) {
  if (!log.rules.is_polled || message.tag.empty()) return;
  const std::string id = message.tag.substr(message.tag.rfind(' '));
  for (const ServerCall& call : wire.calls) {
    if (!call.is_write() || !call.has_taken_effect || call.server != log.server ||
        (call.text + " ").find(id + " ") == std::string::npos ||
        std::ranges::count(steps, RequestId{&call}, &Step::request) > 0)
      continue;
    steps.push_back({.action = Action::marked,
                     .at = call.sent,
                     .start = call.start,
                     .text = call.text,
                     .phrase = "sent " + quoted_bytes(call.text),
                     .traits = {Trait::queued, Trait::of_input},
                     .responded = call.responded,
                     .request = &call,
                     .kind = &log.kind,
                     .server = log.server});
  }
}

/// Returns a queue that only the last process reads, if it does not read that of an earlier one.
std::optional<Step> abandonment_in(const QueueLog& log) {
  if (log.queues_read.size() < 2) return std::nullopt;
  const auto& [start, now] = *log.queues_read.rbegin();
  const std::set<std::string>& earlier = log.queues_read.begin()->second;
  const auto left =
      std::ranges::find_if(earlier, [&](const auto& one) { return !now.contains(one); });
  const auto added =
      std::ranges::find_if(now, [&](const auto& one) { return !earlier.contains(one); });
  if (left == earlier.end() || added == now.end() || !log.declarations.contains(*left) ||
      log.declarations.at(*left).ends_with_connection)
    return std::nullopt;
  return Step{.action = Action::abandoned,
              .start = start,
              .text = fmt::format("reads the new queue '{}', and no longer '{}'", *added, *left),
              .kind = &log.kind};
}

/// Returns the program's last request to a polled server, if it has failed in the first half of the
/// stall or before. A program that still retries has a later one.
const ServerCall* final_refusal_in(const QueueLog& log,
                                   TraceView<const RunTrace, const WireTrace> trace, Time since) {
  const auto last = std::find_if(trace.wire().calls.rbegin(), trace.wire().calls.rend(),
                                 [&](const ServerCall& call) { return call.server == log.server; });
  if (!log.rules.is_polled || last == trace.wire().calls.rend() || last->error.empty())
    return nullptr;
  return last->sent - since < trace.run().ended - last->sent ? &*last : nullptr;
}

const ServerCall* subscription_before(const QueueMove& end, const std::string& server,
                                      const WireTrace& trace) {
  const ServerCall* last = nullptr;
  for (const ServerCall& call : trace.calls) {
    if (call.kind != &request_kinds::subscribe || call.server != server ||
        call.start != end.start || call.sent > end.at)
      continue;
    // Of subscriptions to several queues, the run does not show the one that was missed.
    if (last != nullptr && last->text != call.text) return nullptr;
    last = &call;
  }
  return last;
}

/// Returns whether the program has sent an ack since then that the server has applied to no
/// message.
bool has_lost_ack(const QueueLog& log, const AppTrace& trace, Time since) {
  std::set<std::size_t> applied;
  for (const TrackedMessage& message : log.messages) {
    for (const QueueMove& move : message.moves) {
      if (move.call) applied.insert(*move.call);
    }
  }
  for (std::size_t i = 0; i < trace.calls.size(); ++i) {
    const ServerCall& call = trace.calls[i];
    if (call.server == log.server && call.kind == &request_kinds::ack && call.sent >= since &&
        call.error.empty() && !applied.contains(i))
      return true;
  }
  return false;
}

}  // namespace

void QueueLog::add_steps(const AppTrace& trace, const FollowedRecord&, const FedRecord* source,
                         Steps& steps) const {
  // The steps of the calls come first, and have the record's publishes.
  for (std::size_t index = steps.size(); index-- > 0;) {
    Step& write = steps[index];
    if (write.action != Action::written || !write.traits.has(Trait::publish) ||
        write.server != server)
      continue;
    const auto* publish = static_cast<const ServerCall*>(write.request);
    write.traits.add(Trait::transient,
                     std::ranges::any_of(transient_publishes, [&](std::size_t call) {
                       return &trace.calls[call] == publish;
                     }));
    add_circumstances(*this, publish->text.substr(publish->text.find(' ') + 1), publish->sent, {},
                      steps);
    break;
  }

  if (source == nullptr || source->has_offset() || !source->receipt.queue.starts_with(prefix))
    return;
  const TrackedMessage& message = messages.at(static_cast<std::size_t>(source->receipt.position));
  for (const QueueMove& move : message.moves) steps.push_back(step_of(*this, trace, message, move));
  if (message.deletion) add_deletion(step_of(*this, trace, message, *message.deletion), steps);
  add_mentions(*this, message, trace, steps);
  add_circumstances(*this, message.name, source->written, {Trait::of_input}, steps);
}

void QueueLog::add_stall_steps(const AppTrace& trace, Time since, Steps& steps) const {
  const auto first = std::ranges::find_if(messages, [this](const TrackedMessage& one) {
    return one.is_confirmed && !is_acknowledged(one);
  });
  const ServerCall* refusal = final_refusal_in(*this, trace, since);
  if (refusal != nullptr && !trace.starts[refusal->start].ended && first != messages.end())
    steps.push_back({.action = Action::unsubscribed,
                     .at = refusal->sent,
                     .start = refusal->start,
                     .text = "its last request got " + refusal->error,
                     .kind = &kind,
                     .server = server});
  else if (cancellation && !trace.starts.back().ended &&
           (first != messages.end() || trace.requests.is_waiting))
    steps.push_back({.action = Action::unsubscribed,
                     .at = cancellation->at,
                     .start = cancellation->start,
                     .text = cancellation->event.verb,
                     .request = subscription_before(*cancellation, server, trace),
                     .kind = &kind,
                     .server = server});
  if (first == messages.end()) return;
  if (std::optional<Step> abandonment = abandonment_in(*this))
    steps.push_back(*std::move(abandonment));

  const InputIds& ids = trace.identity.input_ids();
  const bool has_id = !first->inputs.empty() && ids.has_id(first->inputs.front());
  const std::string it = has_id ? ids.id_of(first->inputs.front()) : quoted_bytes(first->body);
  const auto add = [&](const QueueMove& move) -> Step& {
    Step& step = steps.emplace_back(step_of(*this, trace, *first, move));
    step.phrase.replace(step.phrase.find("{it}"), 4, it);
    return step;
  };

  for (const QueueMove& move : first->moves) {
    if (move.is_delivery() && move.at > since) add(move);
  }
  if (first->holds.empty()) return;

  // The server's state shows what the program did only if all of its acks have arrived.
  const QueueMove& hold = first->holds.begin()->second;
  if (has_lost_ack(*this, trace, hold.at)) return;
  // A connection that broke under a running process may have taken the message or its ack with it.
  if (const auto end = connection_ends.find(hold.connection);
      end != connection_ends.end() &&
      end->second < trace.starts[hold.start].ended.value_or(no_deadline))
    return;

  // A program that hangs before its handler has not forgotten an ack.
  const bool has_worked = trace.last_output() > hold.at ||
                          std::ranges::any_of(trace.calls, [&](const ServerCall& call) {
                            return call.sent > hold.at && call.kind != &request_kinds::delivery &&
                                   (!call.inputs.empty() || call.handles_input);
                          });
  // Nor has one that asks for its messages, and has not come back for the next.
  std::optional<Time> last_poll;
  for (const auto& [name, row] : trace.rows) {
    if (row.server == server && row.kind == &request_kinds::delivery && !row.before.empty())
      last_poll = std::max(last_poll.value_or(Time{}), row.before.back());
  }
  const bool is_in_handler = last_poll && *last_poll <= hold.at;
  add(hold)
      .traits.add(Trait::holding)
      .add(Trait::reclaims, reclaims)
      .add(Trait::renamed, has_renamed_holder(hold, trace))
      .add(Trait::untouched, !has_worked || is_in_handler);
}

ServerLog::Hint QueueLog::hint(const Program& program, const AppTrace& trace) const {
  constexpr std::size_t names_max = 5;
  if (!program.confirms.empty() && trace.confirmed.empty() && !trace.output.empty())
    return {"No line that it printed matches --confirms."};
  if (!messages.empty() && !first_delivery)
    return {fmt::format("It received none of the messages for '{}'; check the name in --reads.",
                        messages.front().name),
            true};

  std::vector<std::string> others;
  for (const auto& [name, event] : destinations) {
    if (!has_item(program.outputs(), prefix + name) && others.size() < names_max)
      others.push_back("'" + prefix + name + "'");
  }
  const auto is_here = [this](const IoChannel& output) { return output.item.starts_with(prefix); };
  if (others.empty() || std::ranges::none_of(program.writes, is_here)) return {};
  return {fmt::format("It published to {}; check the name in --writes.", listed(others)), true};
}

void QueueLog::add_use(const AppTrace& trace, ChannelUse& use) const {
  if (missed) use.missing_steps.insert(prefix + missed->verb);
  for (const auto& [name, event] : subscriptions) {
    if (event.is_for_replies) continue;
    if (event.style == QueueStyle::script) {
      use.script_keys.insert(prefix + name);
    } else if (rules.names_of != nullptr && event.style == QueueStyle::broker) {
      for (const std::string& source : rules.names_of(*this, event))
        use.inputs.insert(prefix + source);
    } else if (one_line(name, SIZE_MAX) == name) {
      use.inputs.insert(prefix + name);
    }
  }

  for (const auto& [name, event] : destinations) {
    const auto has_id = [&](const ServerCall& call) {
      return call.kind == &request_kinds::publish && call.server == server &&
             !call.inputs.empty() && call.text.find(name) != std::string::npos;
    };
    if (use.inputs.contains(prefix + name)) {
      if (std::ranges::any_of(trace.calls, has_id)) use.read_back.insert(prefix + name);
      continue;
    }
    const bool has_id_in_subject =
        !rules.wildcard.empty() && !trace.identity.input_ids().distinct_in(name).empty();
    (std::ranges::any_of(trace.calls, has_id) ? use.outputs : use.other_outputs)
        .insert(prefix + (has_id_in_subject
                              ? fixed_prefix_of(name, "./") + std::string(rules.wildcard)
                              : name));
  }
}

}  // namespace faultline::harness
