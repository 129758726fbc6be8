#include "checkers/invariants/transaction_steps.h"

#include <algorithm>
#include <array>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {
namespace {

const char* phase_name(TransactionState::Phase phase) {
  constexpr std::array names{"Empty",        "Ongoing",        "PrepareCommit",
                             "PrepareAbort", "CompleteCommit", "CompleteAbort"};
  return names[static_cast<std::size_t>(phase)];
}

bool is_legal_step(const TransactionState& from, const TransactionStep& step) {
  using enum TransactionState::Phase;
  using Cause = TransactionStep::Cause;
  const TransactionState::Phase to = step.state.phase;
  if (from.phase == prepare_commit) return step.cause == Cause::other && to == committed;
  if (from.phase == prepare_abort) return step.cause == Cause::other && to == aborted;
  if (step.cause == Cause::add) return to == ongoing;

  if (from.phase == ongoing) {
    // A transaction without partitions needs no markers.
    if (step.cause == Cause::commit)
      return to == (from.partitions.empty() ? committed : prepare_commit);
    return step.cause != Cause::other && to == (from.partitions.empty() ? aborted : prepare_abort);
  }
  if (step.cause == Cause::commit) return from.phase == committed && to == committed;
  return to == (step.cause == Cause::abort ? aborted : empty);
}

}  // namespace

std::vector<Finding> TransactionalIdWatch::observe(TransactionStep step) {
  std::vector<Finding> findings;
  check_transition(step, findings);
  check_sender(step, findings);
  check_timeout(step, findings);
  state_ = std::move(step.state);
  for (Finding& finding : findings) finding.also_about = {{"transaction", id_}};
  return findings;
}

void TransactionalIdWatch::check_transition(const TransactionStep& step,
                                            std::vector<Finding>& findings) const {
  using enum TransactionState::Phase;
  using Cause = TransactionStep::Cause;
  const TransactionState& next = step.state;
  const auto illegal = [&](std::string_view variant, const char* how) {
    add(findings, {anomaly::illegal_transition, variant}, {},
        "{} goes from {} in producer epoch {} to {} in epoch {}, {}", id_, phase_name(state_.phase),
        state_.producer.epoch, phase_name(next.phase), next.producer.epoch, how);
  };

  if (!is_legal_step(state_, step))
    return illegal("transaction-state", "which nothing has asked for");
  if (state_.phase == ongoing && !std::ranges::includes(next.partitions, state_.partitions))
    illegal("partitions", "and forgets a partition");
  if (next.producer.id != state_.producer.id) return;

  const bool is_retry = step.sender.id >= 0 && step.sender == state_.previous;
  const bool must_fence = step.cause == Cause::timer || (step.cause == Cause::init && !is_retry);
  if (next.producer.epoch < state_.producer.epoch + (must_fence ? 1 : 0))
    illegal("producer-epoch", "so the former producer is not fenced");
}

void TransactionalIdWatch::check_sender(const TransactionStep& step,
                                        std::vector<Finding>& findings) const {
  using Cause = TransactionStep::Cause;
  if (step.cause < Cause::init || step.sender == state_.producer) return;
  // A new instance names no producer, and may take the id over. So may any producer after an
  // expiry.
  if (step.cause == Cause::init && (step.sender.id < 0 || state_.producer.id < 0)) return;
  const bool is_retry = step.cause != Cause::add && step.sender == state_.previous;
  if (is_retry && state_.phase != TransactionState::Phase::ongoing) return;
  add(findings, {anomaly::stale_request_accepted, "producer"}, {},
      "{} belongs to producer {} in epoch {}, and goes to {} for producer {} in epoch {}", id_,
      state_.producer.id, state_.producer.epoch, phase_name(step.state.phase), step.sender.id,
      step.sender.epoch);
}

void TransactionalIdWatch::check_timeout(const TransactionStep& step,
                                         std::vector<Finding>& findings) {
  using enum TransactionState::Phase;
  if (step.cause == TransactionStep::Cause::timer && expires_at_ && step.now < *expires_at_) {
    add(findings, {anomaly::expired_early, "transaction"}, {},
        "the transaction of {} is aborted {} ms before its timeout", id_,
        (*expires_at_ - step.now) / 1ms);
  }
  if (step.state.phase != ongoing) return expires_at_.reset();

  const Time latest = after(step.now, step.state.timeout);
  if (state_.phase != ongoing) expires_at_ = latest;
  if (step.next_timer > expires_at_.value_or(latest)) {
    add(findings, {anomaly::expiry_overdue, "transaction"}, {},
        "the transaction of {} is open, and the coordinator has set no timer for its timeout", id_);
  }
}

}  // namespace faultline::checkers
