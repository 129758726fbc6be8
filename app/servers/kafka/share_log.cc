#include "app/servers/kafka/share_log.h"

#include <fmt/format.h>

#include <algorithm>

#include "app/servers/kafka/wire_log.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

using protocol::AcknowledgeType;

// Events within this time belong together, such as the end of a process and of its connections.
constexpr Duration share_margin = 1s;

bool was_stopped_until(const ProgramStart& process, Time at) {
  return process.terminated.value_or(no_deadline) <= at;
}

bool has_ended_around(const ProgramStart& process, Time at) {
  return process.ended.value_or(no_deadline) <= at + share_margin;
}

bool has_exited_itself(const ProgramStart& process) { return process.exit && !process.terminated; }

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

Step delivery_step(const Exchange& fetch, Time at, std::int64_t attempt, const Receipt& receipt) {
  Step step = share_step(Step::Action::received, at, fetch.start,
                         fmt::format("acquired it (attempt {}){}", attempt,
                                     fetch.responded ? "" : ", but did not get to see it"));
  step.phrase = "acquired " + shared_record_text(receipt);
  step.request = &fetch;
  step.responded = fetch.responded;
  if (!fetch.responded) step.outcome = Step::Outcome::unknown;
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

// --- the events ---

void ShareLog::add_request(const Exchange& request) {
  const SharePart& part = request.share;
  if (part.closes_session) session_ends_[part.member].insert(request.sent);
  partitions_of_[part.connection].insert(part.partitions.begin(), part.partitions.end());

  // A broker knows the owner of a record only by its member id.
  const auto is_own = [&](const Hold& hold) { return hold.fetch->share.member == part.member; };
  for (const ShareAck& ack : part.acks) {
    auto& records = holds_[ack.partition];
    for (auto record = records.lower_bound(ack.first);
         record != records.end() && record->first <= ack.last; ++record) {
      const auto hold = std::find_if(record->second.rbegin(), record->second.rend(), is_own);
      if (hold == record->second.rend()) continue;
      (ack.type == AcknowledgeType::renew ? hold->renewals : hold->acks)
          .push_back({&request, &ack});
    }
  }
}

void ShareLog::add_delivery(const Exchange& fetch, Time now) {
  for (const OffsetSpan& span : fetch.offsets) {
    for (std::int64_t offset = span.first; offset < span.end; ++offset)
      holds_[span.partition][offset].push_back({&fetch, span.attempt, now});
  }
}

void ShareLog::add_lost_fetch(const Exchange& fetch, Time now) {
  lost_fetches_.push_back(
      {fetch.start, fetch.share.connection, fetch.share.group, fetch.sent, now});
}

void ShareLog::end_connection(std::size_t connection, Time now) {
  if (!group_of.empty()) connection_ends_.try_emplace(connection, now);
}

void ShareLog::note_start_offset(const std::string& group, const std::string& partition,
                                 std::int64_t offset, Time now) {
  start_offsets_[{group, partition}].try_emplace(offset, now);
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
  return holds.empty() ? group_of.at(topic_in(receipt.queue)) : holds.back().fetch->share.group;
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
    return hold.fetch->share.group == holds.back().fetch->share.group &&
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
  return !holds.empty() && holds.back().fetch->responded &&
         !processes.starts[holds.back().fetch->start].ended;
}

bool ShareLog::has_final_ack(const Receipt& receipt) const {
  return std::ranges::any_of(holds_of(receipt), [](const Hold& hold) {
    return std::ranges::any_of(hold.acks, [](const SentAck& sent) { return sent.ack->is_final(); });
  });
}

bool ShareLog::is_locked(const Receipt& receipt, Time now) const {
  const std::span<const Hold> holds = holds_of(receipt);
  return !holds.empty() &&
         now < holds.back().began + holds.back().fetch->share.lock + share_margin &&
         !is_finished(receipt);
}

// A renewal that a fault has kept from the broker counts, so the hold's early end is that fault's.
Time ShareLog::Hold::expiry() const {
  Time at = began + fetch->share.lock;
  for (const auto& [request, ack] : renewals) {
    const bool is_invalid = ack->error == protocol::ErrorCode::invalid_record_state ||
                            ack->error == protocol::ErrorCode::invalid_request;
    if (request->sent < at && !is_invalid) at = request->sent + fetch->share.lock;
  }
  return at;
}

bool ShareLog::may_have_acquired(const LostFetch& fetch, const Receipt& receipt) const {
  const auto named = partitions_of_.find(fetch.connection);
  return named != partitions_of_.end() && named->second.contains(receipt.queue) &&
         fetch.group == group_for(receipt) &&
         fetch.sent <= passed_at(receipt).value_or(no_deadline);
}

ShareLog::HoldEnd ShareLog::end_of(const Receipt& receipt, std::size_t index, Seen seen) const {
  const std::span<const Hold> holds = holds_of(receipt);
  const Hold& hold = holds[index];
  const Exchange& fetch = *hold.fetch;
  const ProgramStart& process = seen.processes().starts[fetch.start];

  const Time expires = hold.expiry();
  const std::set<Time>& slowed = seen.run().slowed;
  const bool was_hindered = slowed.lower_bound(hold.began) != slowed.upper_bound(expires) ||
                            fetch.responded.value_or(no_deadline) > hold.began + share_margin ||
                            std::ranges::any_of(seen.run().outages, [&](const Outage& outage) {
                              return outage.from < expires && hold.began < outage.to;
                            });
  HoldEnd first{expires, was_hindered, "its lock ran out"};
  // The broker's timer has begun a little earlier than the hold.
  if (index + 1 < holds.size() && holds[index + 1].began <= first.at) {
    first.at = holds[index + 1].began - 1ns;
    if (first.at + share_margin < expires) first = {first.at, true, "the broker took it back"};
  }

  const auto consider = [&first](const HoldEnd& end) {
    if (end.at < first.at) first = end;
  };
  if (process.ended) consider({*process.ended, !has_exited_itself(process)});
  if (const auto end = connection_ends_.find(fetch.share.connection); end != connection_ends_.end())
    consider(has_ended_around(process, end->second)
                 ? HoldEnd{end->second, !has_exited_itself(process)}
                 : HoldEnd{end->second, true, "its connection ended"});

  for (const auto& [request, ack] : hold.acks) {
    if (ack->is_final() && request->sent <= first.at) first.is_by_fault = true;
    if (request->has_left && ack->effect != ShareAck::Effect::refused)
      consider({request->sent, ack->is_final() || was_stopped_until(process, request->sent)});
  }
  if (const auto ends = session_ends_.find(fetch.share.member); ends != session_ends_.end()) {
    if (const auto end = ends->second.lower_bound(fetch.sent); end != ends->second.end())
      consider({std::max(*end, hold.began), was_stopped_until(process, *end),
                "its consumer was closed"});
  }
  return first;
}

ShareLog::Fate ShareLog::fate_of(const FedRecord& record, Seen seen) const {
  const Receipt& receipt = record.receipt;
  if (is_confirmed(receipt)) return Fate::acknowledged;
  if (!is_finished(receipt)) return Fate::open;

  const std::span<const Hold> holds = holds_of(receipt);
  const auto may_have_finished = [](const SentAck& sent) {
    return sent.ack->is_final() && sent.request->has_left &&
           sent.ack->effect == ShareAck::Effect::unknown;
  };
  if (!holds.empty() && std::ranges::any_of(holds.back().acks, may_have_finished))
    return Fate::acknowledged;

  // A fetch without a response may have acquired the record too.
  const Time last_seen = holds.empty() ? record.written : holds.back().began;
  std::int64_t attempts = holds.empty() ? 0 : holds.back().attempt;
  bool has_fault_lost_fetch = false;
  for (const LostFetch& fetch : lost_fetches_) {
    if (!may_have_acquired(fetch, receipt)) continue;
    const Time ended = fetch.ended;
    const ProgramStart& process = seen.processes().starts[fetch.start];
    if (ended >= last_seen) ++attempts;
    if (ended >= record.written &&
        !(has_exited_itself(process) && has_ended_around(process, ended)))
      has_fault_lost_fetch = true;
  }
  const ShareSettings own = settings_for(receipt);
  if (attempts < own.attempts_max || (holds.empty() && own.starts_at_end)) return Fate::dropped;

  std::int64_t by_program = 0;
  for (std::size_t index = 0; index < holds.size(); ++index) {
    if (!end_of(receipt, index, seen).is_by_fault) ++by_program;
  }
  const bool shows_fault = by_program < std::ssize(holds) || has_fault_lost_fetch;
  return by_program < own.attempts_max && shows_fault ? Fate::exhausted : Fate::given_up;
}

// --- its history ---

void ShareLog::add_steps(const FedRecord& record, Seen seen, Steps& steps) const {
  const Receipt& receipt = record.receipt;
  const std::span<const Hold> holds = holds_of(receipt);
  for (std::size_t index = 0; index < holds.size(); ++index) {
    const Hold& hold = holds[index];
    steps.push_back(delivery_step(*hold.fetch, hold.began, hold.attempt, receipt));
    for (const auto& [request, ack] : hold.acks)
      steps.push_back(share_ack_step(*request, *ack, receipt));
    if (const HoldEnd end = end_of(receipt, index, seen);
        !end.text.empty() && end.at < seen.run().ended)
      steps.push_back(
          share_step(Step::Action::returned, end.at, hold.fetch->start, std::string(end.text)));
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
  if (holds.empty() || end_of(record.receipt, holds.size() - 1, seen).at < seen.run().ended) return;
  const Hold& hold = holds.back();
  steps.emplace_back(delivery_step(*hold.fetch, hold.began, hold.attempt, record.receipt))
      .traits.add(Trait::holding);
}

}  // namespace faultline::harness
