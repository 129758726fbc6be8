#include "app/servers/kafka/shares/share_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/servers/kafka/wire_log.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

using protocol::AcknowledgeType;

/// Returns whether a fault has killed the process or sent it SIGTERM by that time.
bool was_stopped_until(const ProgramStart& process, Time at) {
  return process.terminated.value_or(no_deadline) <= at ||
         (!process.exit && process.ended.value_or(no_deadline) <= at);
}

bool has_any_between(const std::set<Time>& times, Time from, Time to) {
  return times.lower_bound(from) != times.upper_bound(to);
}

/// Returns whether a fault holds up the process or the brokers at that time. With
/// `counts_all_servers`, any other server counts too.
bool is_hindered(const ProgramStart& process, Time at, bool counts_all_servers,
                 ShareLog::Seen seen) {
  const auto counts = [&](const Outage& outage) {
    return outage.from < at && at <= outage.to + outage_tick &&
           (counts_all_servers || outage.server == "");
  };
  if (std::ranges::any_of(seen.run().outages, counts)) return true;

  return std::ranges::any_of(seen.run().slowed, [&](const auto& slowed) {
    const auto& [node, ticks] = slowed;
    const bool is_instance =
        node && std::ranges::count(seen.processes().starts, *node, &ProgramStart::node) > 0;
    const bool matters = is_instance ? node == process.node : counts_all_servers || node == "";
    return matters && has_any_between(ticks, at - outage_tick, at);
  });
}

Step share_step(Step::Action action, Time at, std::size_t start, std::string text) {
  return {.action = action,
          .at = at,
          .start = start,
          .text = std::move(text),
          .traits = {Trait::queued, Trait::locked},
          .kind = &kafka_kind()};
}

std::string shared_record_text(const Receipt& receipt) {
  return fmt::format("record {} of {}", receipt.position, receipt.queue);
}

/// `fetch` may be null.
Step delivery_step(const Exchange* fetch, Time at, std::size_t start, std::int64_t attempt,
                   const Receipt& receipt) {
  const std::optional<Time> responded = fetch == nullptr ? std::nullopt : fetch->responded;
  Step step = share_step(Step::Action::received, at, start,
                         fmt::format("acquired it (attempt {}){}", attempt,
                                     responded ? "" : ", but did not get to see it"));
  step.phrase = "acquired " + shared_record_text(receipt);
  step.request = fetch;
  step.responded = responded;
  if (!responded) step.outcome = Step::Outcome::unknown;
  return step;
}

Step share_ack_step(const Exchange& request, const ShareAck& ack, const Receipt& receipt) {
  Step::Action action = ack.is_final() ? Step::Action::committed : Step::Action::returned;
  if (!request.has_left || ack.effect == ShareAck::Effect::refused) action = Step::Action::marked;
  const auto [outcome, suffix] =
      outcome_of(request.has_left, request.responded.has_value(),
                 ack.error == protocol::ErrorCode::none ? "" : to_string(ack.error));
  const char* how = request.is_fetch() ? " with its next fetch" : "";

  Step step = share_step(action, request.sent, request.start,
                         fmt::format("{} it{}{}", ack.verb(), how, suffix));
  step.phrase = fmt::format("{} {}{}", ack.verb(), shared_record_text(receipt), how);
  step.traits.add(Trait::requeued, action == Step::Action::returned);
  step.outcome = outcome;
  step.request = &request;
  step.responded = request.responded;
  return step;
}

}  // namespace

bool ShareAck::is_final() const {
  return type != AcknowledgeType::release && type != AcknowledgeType::renew;
}

std::string_view ShareAck::verb() const {
  switch (type) {
    case AcknowledgeType::gap: return "reported a gap for";
    case AcknowledgeType::accept: return "accepted";
    case AcknowledgeType::release: return "released";
    case AcknowledgeType::reject: return "rejected";
    case AcknowledgeType::renew: return "renewed";
  }
  return "acknowledged";
}

// --- the state of a record ---

bool ShareLog::reads(const std::string& partition) const {
  return !group_of.empty() && group_of.contains(topic_in(partition));
}

std::span<const ShareLog::Hold> ShareLog::holds_of(const Receipt& receipt) const {
  const auto records = holds_.find(receipt.queue);
  if (records == holds_.end()) return {};
  const auto found = records->second.find(receipt.position);
  return found == records->second.end() ? std::span<const Hold>() : std::span(found->second);
}

const std::string& ShareLog::group_for(const Receipt& receipt) const {
  ENSURE(reads(receipt.queue));
  const std::span<const Hold> holds = holds_of(receipt);
  if (holds.empty()) return group_of.at(topic_in(receipt.queue));
  const Hold& last = holds.back();  // Without this name, clang 22 takes the group for a local one.
  return last.group;
}

ShareSettings ShareLog::settings_for(const Receipt& receipt) const {
  const auto found = settings.find(group_for(receipt));
  return found == settings.end() ? ShareSettings() : found->second;
}

std::optional<Time> ShareLog::passed_at(const Receipt& receipt) const {
  const auto offsets = start_offsets_.find({group_for(receipt), receipt.queue});
  if (offsets == start_offsets_.end()) return std::nullopt;
  const auto first = offsets->second.upper_bound(receipt.position);
  return first == offsets->second.end() ? std::nullopt : std::optional(first->second);
}

bool ShareLog::is_confirmed(const Receipt& receipt) const {
  const std::span<const Hold> holds = holds_of(receipt);
  return std::ranges::any_of(holds, [&](const Hold& hold) {
    return hold.group == holds.back().group &&
           std::ranges::any_of(hold.acks, [](const SentAck& sent) {
             return sent.ack->is_final() && sent.ack->effect == ShareAck::Effect::applied;
           });
  });
}

bool ShareLog::is_finished(const Receipt& receipt) const {
  return is_confirmed(receipt) || (reads(receipt.queue) && passed_at(receipt));
}

bool ShareLog::is_held(const Receipt& receipt, const ProcessTrace& processes) const {
  const std::span<const Hold> holds = holds_of(receipt);
  return !holds.empty() && holds.back().fetch != nullptr && holds.back().fetch->responded &&
         !processes.starts[holds.back().start].ended;
}

bool ShareLog::has_final_ack(const Receipt& receipt) const {
  return std::ranges::any_of(holds_of(receipt), [](const Hold& hold) {
    return std::ranges::any_of(hold.acks, [](const SentAck& sent) { return sent.ack->is_final(); });
  });
}

bool ShareLog::is_locked(const Receipt& receipt, Time now) const {
  const std::span<const Hold> holds = holds_of(receipt);
  if (holds.empty() || holds.back().end) return false;
  return holds.back().renewals.empty() || now < holds.back().began + holds.back().lock;
}

// --- who has ended a hold ---

std::optional<Time> ShareLog::session_closed_at(const Hold& hold) const {
  const std::set<Time>& closed = sessions_.at({hold.member, hold.broker}).closed;
  const auto first = closed.lower_bound(hold.fetch == nullptr ? hold.began : hold.fetch->sent);
  return first != closed.end() && *first <= hold.end->at ? std::optional(*first) : std::nullopt;
}

bool ShareLog::was_ended_by_fault(const Hold& hold, Seen seen) const {
  const HoldEnd& end = *hold.end;
  const ProgramStart& process = seen.processes().starts[hold.start];
  if (end.cause == HoldEnd::Cause::leader) return true;

  // The program's first acknowledgement decides. If that was to finish the record, it has failed.
  if (!hold.acks.empty() && hold.acks.front().request->sent <= end.at) {
    const auto& [request, ack] = hold.acks.front();
    return ack->is_final() || was_stopped_until(process, request->sent);
  }

  const bool has_expired = end.cause == HoldEnd::Cause::expired;
  const auto closed = closed_connections_.find(end.connection);
  if (!has_expired) {
    if (const std::optional<Time> left = session_closed_at(hold))
      return was_stopped_until(process, *left);
    if (closed == closed_connections_.end() || closed->second.at > end.at) return true;
  }
  if (was_stopped_until(process, end.at)) return true;
  if (process.ended.value_or(no_deadline) <= end.at) return false;

  // After an error, a client may drop the records of its session, or its connection.
  const auto errors = injected_errors_.find(end.connection);
  if (errors != injected_errors_.end() && has_any_between(errors->second, hold.began, end.at))
    return true;
  // A client library also closes its connection when a broker does not respond.
  if (!has_expired)
    return closed->second.is_overdue && is_hindered(process, closed->second.at, false, seen);

  // A fault that is over by the deadline has left the program time to acknowledge or to renew.
  const auto has_failed = [&](const SentAck& sent) {
    return sent.request->sent <= end.at && sent.ack->effect != ShareAck::Effect::applied &&
           sent.ack->error != protocol::ErrorCode::invalid_record_state &&
           sent.ack->error != protocol::ErrorCode::invalid_request;
  };
  return hold.fetch == nullptr || hold.fetch->responded.value_or(no_deadline) > end.at ||
         std::ranges::any_of(hold.renewals, has_failed) || is_hindered(process, end.at, true, seen);
}

ShareLog::Fate ShareLog::fate_of(const FedRecord& record, Seen seen) const {
  const Receipt& receipt = record.receipt;
  if (is_confirmed(receipt)) return Fate::acknowledged;
  if (!is_finished(receipt)) return Fate::open;

  const std::span<const Hold> holds = holds_of(receipt);
  if (holds.empty() || !holds.back().end) return Fate::dropped;
  if (holds.back().end->cause == HoldEnd::Cause::finished) return Fate::acknowledged;
  if (!holds.back().end->was_last_attempt) return Fate::dropped;

  // A new leader forgets attempts, so there may be more holds than the limit.
  const auto by_faults = std::ranges::count_if(
      holds, [&](const Hold& hold) { return !hold.end || was_ended_by_fault(hold, seen); });
  const bool had_all_attempts = std::ssize(holds) - by_faults >= holds.back().attempt;
  return by_faults == 0 || had_all_attempts ? Fate::given_up : Fate::exhausted;
}

// --- its history ---

std::string_view ShareLog::end_text(const Hold& hold, Seen seen) const {
  const Time at = hold.end->at;
  if (at >= seen.run().ended) return {};
  if (hold.end->cause == HoldEnd::Cause::session && session_closed_at(hold))
    return "its consumer was closed";
  if (seen.processes().starts[hold.start].ended.value_or(no_deadline) <= at) return {};

  switch (hold.end->cause) {
    case HoldEnd::Cause::expired: return "its lock ran out";
    case HoldEnd::Cause::session: return "its connection ended";
    case HoldEnd::Cause::leader: return "its lock ended with the partition's leader";
    case HoldEnd::Cause::log_start: return "it was deleted from the log";
    default: return {};
  }
}

void ShareLog::add_steps(const FedRecord& record, Seen seen, Steps& steps) const {
  const Receipt& receipt = record.receipt;
  for (const Hold& hold : holds_of(receipt)) {
    steps.push_back(delivery_step(hold.fetch, hold.began, hold.start, hold.attempt, receipt));
    for (const auto& [request, ack] : hold.acks)
      steps.push_back(share_ack_step(*request, *ack, receipt));
    if (const std::string_view text = hold.end ? end_text(hold, seen) : ""; !text.empty())
      steps.push_back(
          share_step(Step::Action::returned, hold.end->at, hold.start, std::string(text)));
  }

  const Fate fate = fate_of(record, seen);
  const std::optional<Time> at = passed_at(receipt);
  if (!at || fate == Fate::acknowledged) return;
  const ShareSettings own = settings_for(receipt);
  Step& step =
      steps.emplace_back(share_step(Step::Action::dropped, *at, seen.processes().start_at(*at),
                                    "the group's start offset had passed it"));
  step.phrase = fmt::format("share.delivery.count.limit={}", own.attempts_max);
  step.traits.add(Trait::at_limit, fate != Fate::dropped).add(Trait::from_end, own.starts_at_end);
}

void ShareLog::add_stall_steps(const FedRecord& record, Seen seen, Steps& steps) const {
  const std::span<const Hold> holds = holds_of(record.receipt);
  if (holds.empty() || holds.back().fetch == nullptr) return;
  const Hold& hold = holds.back();
  if (hold.end && hold.end->at < seen.run().ended) return;
  steps
      .emplace_back(delivery_step(hold.fetch, hold.began, hold.start, hold.attempt, record.receipt))
      .traits.add(Trait::holding);
}

}  // namespace faultline::harness
