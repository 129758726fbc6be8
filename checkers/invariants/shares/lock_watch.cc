#include "checkers/invariants/shares/lock_watch.h"

#include <array>

namespace faultline::checkers {
namespace {

const ShareAckRun* share_ack_at(const LockStep& step, std::int64_t offset) {
  const auto run = std::ranges::lower_bound(step.acks, offset, {}, &ShareAckRun::last);
  return run != step.acks.end() && run->first <= offset ? &*run : nullptr;
}

ShareRecord after_lock(const LockStep& step, const ShareRecord& held, ShareAckType how) {
  using enum ShareState;
  const ShareState given_up = step.has_dead_letters ? archiving : archived;
  switch (how) {
    case ShareAckType::gap: return {archived, held.count};
    case ShareAckType::accept: return {accepted, held.count};
    case ShareAckType::reject: return {given_up, held.count};
    case ShareAckType::renew:
      return {acquired, held.count, held.owner, after(step.now, step.lock_duration)};
    case ShareAckType::release: break;
  }
  return {held.count < step.delivery_limit ? available : given_up, held.count};
}

// Where the step has a choice, `seen` decides. The history's checker finds a record that was
// skipped although it is in the log, or that has no dead letter.
ShareRecord expected_record(const LockStep& step, std::int64_t offset, const ShareRecord& before,
                            const ShareRecord& seen) {
  using enum ShareState;
  using Kind = LockStep::Kind;
  const ShareRecord dropped{archived, before.count};
  if (before.is_finished()) return before;
  if (before.state == archiving)
    return step.kind == Kind::dead_letters && seen.is_finished() ? dropped : before;
  if (step.kind == Kind::log_start && offset < step.log_start) return dropped;

  if (before.state == available) {
    if (step.kind != Kind::fetch || offset >= step.readable_end) return before;
    if (step.returned.at(offset).state != acquired) return seen.is_finished() ? dropped : before;
    return {acquired, before.count + 1, step.member, after(step.now, step.lock_duration)};
  }

  const ShareAckRun* ack = share_ack_at(step, offset);
  if (step.kind == Kind::acknowledgement && ack != nullptr)
    return after_lock(step, before, ack->type);
  const bool ends = (step.kind == Kind::timer && before.deadline <= step.now) ||
                    (step.kind == Kind::session_end && before.owner == step.member);
  return ends ? after_lock(step, before, ShareAckType::release) : before;
}

}  // namespace

std::vector<Finding> LockWatch::observe(const LockStep& step) {
  using Kind = LockStep::Kind;
  std::vector<Finding> findings;
  if (step.kind == Kind::other && step.after == records_) return findings;

  std::vector<std::int64_t> offsets{step.log_start, step.readable_end};
  for (const ShareAckRun& ack : step.acks) offsets.insert(offsets.end(), {ack.first, ack.last + 1});
  offsets = boundaries_of({&records_, &step.after, &step.returned}, std::move(offsets));
  if (step.kind == Kind::acknowledgement || step.kind == Kind::refusal)
    check_holder(step, offsets, findings);
  for (const std::int64_t offset : offsets) check_record(step, offset, findings);
  if (step.after.at(step.after.start).is_finished())
    add_about_record(findings, {anomaly::share_illegal_step, "start"}, step.after.start,
                     "is finished, but the start offset stays there");

  if (step.kind == Kind::fetch) {
    if (!step.returned.runs.empty()) check_choice(step, findings);
    next_in_line_ = *std::ranges::find(offsets, ShareState::available, [&](std::int64_t offset) {
      return step.after.at(offset).state;
    });
  }
  records_ = step.after;
  return findings;
}

void LockWatch::check_holder(const LockStep& step, std::span<const std::int64_t> offsets,
                             std::vector<Finding>& findings) const {
  for (const std::int64_t offset : offsets) {
    const ShareAckRun* ack = share_ack_at(step, offset);
    if (ack == nullptr || offset < std::max(records_.start, step.log_start)) continue;
    const ShareRecord record = records_.at(offset);
    const bool is_held = record.state == ShareState::acquired && record.owner == step.member;
    const bool is_named_twice = ack != &step.acks.back() && std::next(ack)->first <= offset;
    if (is_held && !is_named_twice && (step.may_renew || ack->type != ShareAckType::renew))
      continue;

    if (step.kind == LockStep::Kind::acknowledgement)
      add_about_record(findings, {anomaly::share_illegal_step, "not-the-holder"}, offset,
                       say("is {}, and a member without the right to do so has acknowledged it",
                           describe(record)));
    return;
  }
  if (step.kind == LockStep::Kind::refusal && !step.acks.empty())
    add_about_record(findings, {anomaly::share_illegal_step, "holder-refused"},
                     step.acks.front().first, "begins a valid acknowledgement, which was refused");
}

void LockWatch::check_record(const LockStep& step, std::int64_t offset,
                             std::vector<Finding>& findings) const {
  using Kind = LockStep::Kind;
  const ShareRecord before = records_.at(offset);
  const ShareRecord seen = step.after.at(offset);
  const ShareRecord expected = expected_record(step, offset, before, seen);
  const bool was_locked = before.state == ShareState::acquired;

  const bool is_request = step.kind == Kind::fetch || step.kind == Kind::acknowledgement;
  if (is_request && was_locked && before.deadline < step.now)
    add_about_record(
        findings, {anomaly::share_lock_time, "overdue"}, offset,
        say("is still locked {} ms after its deadline", (step.now - before.deadline) / 1ms));

  const ShareRecord returned = step.returned.at(offset);
  const bool may_be_returned = before.state == ShareState::available && offset >= step.log_start &&
                               offset < step.readable_end && returned.count == before.count + 1;
  if (returned.state == ShareState::acquired && !may_be_returned)
    add_about_record(findings, {anomaly::share_illegal_step, "delivery"}, offset,
                     say("was {}, and is delivered with count {}; the readable log is [{}, {})",
                         describe(before), returned.count, step.log_start, step.readable_end));

  if (seen == expected || (seen.state == ShareState::passed && expected.is_finished())) return;
  if (seen.state == expected.state && seen.deadline != expected.deadline)
    return add_about_record(
        findings, {anomaly::share_lock_time, "deadline"}, offset,
        say("is locked for {} ms instead of {}", (seen.deadline - step.now) / 1ms,
            (expected.deadline - step.now) / 1ms));

  constexpr std::array causes{"a step without input",    "a fetch",
                              "an acknowledgement",      "a refused acknowledgement",
                              "the lock timer",          "the end of a session",
                              "a move of the log start", "a write of dead letters"};
  const bool is_mistimed =
      step.kind == Kind::timer && was_locked && (seen == before || expected == before);
  add_about_record(findings,
                   {is_mistimed ? anomaly::share_lock_time : anomaly::share_illegal_step, "state"},
                   offset,
                   say("was {}; after {} it is {}, but must be {}", describe(before),
                       causes.at(static_cast<std::size_t>(step.kind)), describe(seen),
                       expected == before ? "unchanged" : describe(expected)));
}

void LockWatch::check_choice(const LockStep& step, std::vector<Finding>& findings) const {
  const auto wrong = [&](std::string_view variant, std::int64_t offset, const Sentence& what) {
    add_about_record(findings, {anomaly::share_illegal_step, variant}, offset, what);
  };
  const std::int64_t first = step.returned.runs.front().first;
  const std::int64_t last = step.returned.runs.back().last;
  for (const std::int64_t offset : boundaries_of({&step.after}, {next_in_line_})) {
    const bool is_skipped = offset < last && (offset > first || offset == next_in_line_);
    if (is_skipped && step.after.at(offset).state == ShareState::available)
      wrong("order", offset, say("is available, but a fetch got offset {} instead", last));
  }

  std::int64_t records = 0;
  std::int64_t fresh = 0;
  for (const ShareRun& run : step.returned.runs) {
    records += run.last - run.first + 1;
    fresh += std::max<std::int64_t>(0, run.last + 1 - std::max(run.first, records_.end()));
    if (step.delivery_limit > 2 && run.record.count >= step.delivery_limit && first != last)
      wrong("last-attempt", run.first, "has its last attempt together with other records");
  }

  const bool is_strict = step.record_limit > 0;
  if (is_strict && records > step.record_limit)
    wrong("record-limit", last, say("is beyond the fetch's limit of {}", step.record_limit));
  // A fetch that is not strict may complete a batch.
  const std::int64_t free = step.locks_max - (records_.end() - records_.start);
  if (fresh > 0 && free < (is_strict ? fresh : 1))
    wrong("window", last, say("is beyond the limit of {} records in flight", step.locks_max));
}

}  // namespace faultline::checkers
