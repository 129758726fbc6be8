// The records, timers and memory accounting of TransactionMachine. The rules for requests are in
// transaction_machine_requests.cc.
#include "broker/coordinator/transaction/transaction_machine.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"

namespace faultline::transaction {
namespace {

using std::chrono::milliseconds;

// Estimates the memory of one transactional id, including the copies that MarkerSender makes.
std::size_t bytes_of(const std::string& id, const Transaction& transaction) {
  std::size_t bytes = 512 + 2 * id.size();
  for (const TopicPartition& partition : transaction.partitions)
    bytes += 128 + 2 * partition.topic.size();
  return bytes;
}

// Returns the age of `then_ms`, clamped to [0, limit]. The timestamp comes from another broker's
// clock, which may be off by any amount.
Duration age_within(std::int64_t then_ms, std::int64_t now_ms, Duration limit) {
  return milliseconds(now_ms - std::clamp<std::int64_t>(then_ms, now_ms - limit / 1ms, now_ms));
}

Transaction completed(Transaction transaction) {
  transaction.state = transaction.commits() ? State::complete_commit : State::complete_abort;
  transaction.producer = transaction.holder();
  transaction.next_producer_id = -1;
  transaction.partitions = std::vector<TopicPartition>();
  return transaction;
}

}  // namespace

TransactionMachine::~TransactionMachine() {
  commons_.bytes -= bytes_;
  for (const auto& [id, entry] : entries_) commons_.excess.remove(bytes_of(id, entry.transaction));
}

const TransactionMachine::Entry* TransactionMachine::find(std::string_view id) const {
  const auto found = entries_.find(id);
  return found == entries_.end() ? nullptr : &found->second;
}

/// Adds an entry to the memory accounting and the timers if `present` is true, and removes it
/// otherwise.
void TransactionMachine::track(const Entries::value_type& item, bool present) {
  const auto& [id, entry] = item;
  const std::size_t size = bytes_of(id, entry.transaction);
  if (present) {
    commons_.excess.add(size);
  } else {
    commons_.excess.remove(size);
  }

  const std::int64_t bytes = (present ? 1 : -1) * static_cast<std::int64_t>(size);
  bytes_ += bytes;
  commons_.bytes += bytes;
  ENSURE(bytes_ >= 0);

  if (entry.transaction.is_prepared()) return;
  const bool ongoing = entry.transaction.state == State::ongoing;
  Timers& timers = ongoing ? ongoing_ : idle_;
  const Time due =
      entry.since + (ongoing ? milliseconds(entry.transaction.timeout_ms) : commons_.id_expiration);
  if (present) {
    timers.emplace(due, id);
  } else {
    timers.erase({due, id});
  }
}

void TransactionMachine::put(const std::string& id, Entry entry) {
  const auto [iterator, fresh] = entries_.try_emplace(id);
  if (!fresh) track(*iterator, false);
  iterator->second = std::move(entry);
  track(*iterator, true);
}

void TransactionMachine::erase(const std::string& id) {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return;
  track(*found, false);
  entries_.erase(found);
}

/// Logs the new state of a transaction and applies it. Requires: an ongoing transaction already has
/// an entry.
void TransactionMachine::write(Step& step, const std::string& id, Transaction transaction) {
  const Entry* before = find(id);
  const bool ongoing = transaction.state == State::ongoing;
  ENSURE(!ongoing || before != nullptr);
  const Time since =
      ongoing && before->transaction.state == State::ongoing ? before->since : step.now;
  transaction.updated_ms = step.wall_ms;
  // Known bug: the next coordinator does not know of the partitions, and sends them no marker.
  if (bug(bugs::redpanda_6018) && ongoing)
    return put(id, {std::move(transaction), before->offset, since});

  const std::int64_t offset = step.write({encode_key(id), encode_value(transaction)});
  if (transaction.is_prepared()) decisions_.push_back({id, transaction, offset});
  put(id, {std::move(transaction), offset, since});
}

/// Records the decision to commit or abort. A transaction without partitions needs no markers, so
/// it completes at once.
void TransactionMachine::prepare(Step& step, const std::string& id, Transaction transaction,
                                 bool commit, bool bumps) {
  ENSURE(transaction.producer.epoch < exhausted_epoch);
  ENSURE(!transaction.is_prepared());
  ENSURE(!commit || transaction.state == State::ongoing);
  transaction.state = commit ? State::prepare_commit : State::prepare_abort;
  transaction.bumped = bumps;
  if (bumps) ++transaction.producer.epoch;
  if (transaction.partitions.empty()) transaction = completed(std::move(transaction));
  write(step, id, std::move(transaction));
}

void TransactionMachine::complete(Step& step, const std::string& id) {
  const Entry& entry = entries_.at(id);
  ENSURE(entry.transaction.is_prepared());
  step.woken.push_back(static_cast<coordinator::RequestId>(entry.offset));
  write(step, id, completed(entry.transaction));
}

void TransactionMachine::expire_oldest(Step& step) {
  ENSURE(!idle_.empty());
  const std::string id(idle_.begin()->second);
  expiries_.push_back({id, step.now - find(id)->since, idle_.begin()->first > step.now});
  step.write({encode_key(id), std::nullopt});
  erase(id);
}

// New ids may use only three quarters of the memory. The rest is reserved for the transactions of
// known ids. When memory is short, an id expires as soon as it has been idle for longer than the
// maximum transaction timeout.
Outcome<> TransactionMachine::free_memory_for_id(Step& step) {
  constexpr std::size_t expired_max = 16;
  while (is_memory_short()) {
    if (!has_memory_for_id(step.now) || step.records.size() >= expired_max)
      return ApiError(ErrorCode::throttling_quota_exceeded);
    expire_oldest(step);
  }
  return {};
}

bool TransactionMachine::has_memory_for_id(Time now) const {
  if (!is_memory_short()) return true;
  return !idle_.empty() && now - find(idle_.begin()->second)->since > commons_.timeout_max;
}

/// Fails if replacing the id's transaction with `next` would grow the entry beyond its memory
/// budget.
Outcome<> TransactionMachine::check_excess(const std::string& id, const Transaction& next) const {
  const Entry* entry = find(id);
  const std::size_t before = entry == nullptr ? 0 : bytes_of(id, entry->transaction);
  if (bytes_of(id, next) <=
      before + commons_.excess.budget_for(before, static_cast<std::size_t>(commons_.bytes_max)))
    return {};
  return ApiError(ErrorCode::throttling_quota_exceeded);
}

Result<> TransactionMachine::replay(const coordinator::LoggedRecord& record) {
  const std::string id = TRY(decode_key(record.key));
  if (record.value) {
    Transaction transaction = TRY(decode_value(*record.value));
    put(id, {std::move(transaction), record.offset});
  } else {
    erase(id);
  }
  return {};
}

void TransactionMachine::loaded(Step& step) {
  for (Entries::value_type& item : entries_) {
    Entry& entry = item.second;
    const Transaction& transaction = entry.transaction;
    track(item, false);
    entry.since = step.now - (transaction.state == State::ongoing
                                  ? age_within(transaction.started_ms, step.wall_ms,
                                               milliseconds(transaction.timeout_ms))
                                  : age_within(transaction.updated_ms, step.expiry_ms(),
                                               commons_.id_expiration));
    track(item, true);

    // Known bug: the coordinator assumes that the previous coordinator has written the markers.
    if (bug(bugs::prepare_not_resumed)) continue;
    if (transaction.is_prepared()) {
      reachable(probes::decision_resumed);
      decisions_.push_back({item.first, transaction, entry.offset});
    }
  }
}

Time TransactionMachine::next_deadline() const {
  return std::min(ongoing_.empty() ? no_deadline : ongoing_.begin()->first,
                  idle_.empty() ? no_deadline : idle_.begin()->first);
}

void TransactionMachine::tick(Step& step) {
  if (!idle_.empty() && idle_.begin()->first <= step.now) expire_oldest(step);
  if (ongoing_.empty() || ongoing_.begin()->first > step.now) return;

  reachable(probes::transaction_timed_out);
  const std::string id(ongoing_.begin()->second);
  step.caused_by(coordinator::StepCause::timer, id);
  Transaction transaction = entries_.at(id).transaction;
  ENSURE(transaction.state == State::ongoing);
  // Known bug: the producer is not fenced, so it commits its remaining writes as if they were the
  // whole transaction.
  if (bug(bugs::kafka_6119))
    return prepare(step, id, std::move(transaction), /*commit=*/false, /*bumps=*/false);
  transaction.previous = transaction.producer;
  prepare(step, id, std::move(transaction), /*commit=*/false, /*bumps=*/true);
}

std::vector<std::string> TransactionMachine::durable_state() const {
  std::vector<std::string> lines;
  for (const auto& [id, entry] : entries_) {
    const Transaction& t = entry.transaction;
    lines.push_back(fmt::format(
        "{} at {}: {}, producer {}/{} after {}/{} before {}, bumped {}, {} ms from {}, updated {}:",
        id, entry.offset, name_of(t.state), t.producer.id, t.producer.epoch, t.previous.id,
        t.previous.epoch, t.next_producer_id, t.bumped, t.timeout_ms, t.started_ms, t.updated_ms));
    for (const TopicPartition& partition : t.partitions) lines.back() += " " + to_string(partition);
  }
  return lines;
}

}  // namespace faultline::transaction
