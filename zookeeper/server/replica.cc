#include "zookeeper/server/replica.h"

#include "zookeeper/tree/snapshot.h"

namespace faultline::zookeeper {
namespace {

// The other servers can commit without this server's disk. Entries that the disk has not stored yet
// stay in memory, up to this limit.
constexpr std::uint64_t undurable_bytes_max = std::uint64_t{256} << 20;
constexpr Duration applier_turn = 1ms;

}  // namespace

Result<> Replica::open(Env& env, quorum::NodeConfig config) {
  env_ = &env;
  node_ = TRY(quorum::Node::open(env, std::move(config), *this));
  proposer_.emplace(env, *node_);
  return {};
}

void Replica::propose_once(const std::vector<Command>& commands) {
  std::vector<Slice> encoded;
  for (const Command& command : commands) encoded.push_back(to_jute(command));
  if (!encoded.empty()) node_->propose({quorum::batch_of(encoded)});
}

// Every replica skips a command that cannot be parsed, so only the batch's framing is checked in
// advance.
Result<> Replica::check_command(const Slice& command) const {
  TRY(quorum::decode_batch(command));
  return {};
}

Result<> Replica::check_snapshot(const Slice& snapshot) const {
  TRY(decode_snapshot(snapshot));
  return {};
}

Result<> Replica::reset(const raft::Position& last, const Slice& snapshot) {
  // Free the old tree first, so that both trees are never in memory together.
  state_ = State::initial();
  state_ = TRY(decode_snapshot(snapshot));
  applied_term_ = last.term;
  proposer_->forget_all();
  for (const std::function<void()>& listener : replacement_listeners_) listener();
  return {};
}

Result<> Replica::apply(const raft::Entry& entry) {
  applied_term_ = entry.at.term;
  if (!yielded_at_) yielded_at_ = env_->clock.now();
  const auto* const command = std::get_if<raft::Command>(&entry.body);
  if (command == nullptr) return {};

  const bool disk_has_moved_on =
      std::exchange(durable_, core().durable_index()) != core().durable_index();
  undurable_bytes_ =
      disk_has_moved_on || durable_ >= entry.at.index ? 0 : undurable_bytes_ + entry.size_bytes();
  if (undurable_bytes_ > undurable_bytes_max)
    return Error(Errc::no_space, "the disk has taken none of the last 256 MiB of the log");

  const Result<quorum::Batch> batch = quorum::decode_batch(command->data);
  if (!batch) return Error(Errc::invalid_argument, to_string(batch.error()));
  Result<> outcome;
  for (const Slice& bytes : batch->commands) {
    if (Result<> applied = apply_command(bytes); !applied)
      outcome = Error(Errc::invalid_argument, to_string(applied.error()));
    share_thread();
  }
  proposer_->applied(*batch);
  return outcome;
}

/// Yields once per `applier_turn`. It avoids maybe_yield(), which would let every connection that
/// has used less time run first, although all writes wait for this fiber.
void Replica::share_thread() {
  if (env_->clock.now() < after(*yielded_at_, applier_turn) &&
      !env_->buggify.fires("zookeeper.apply_yields"))
    return;
  static_cast<void>(yield());
  yielded_at_ = env_->clock.now();
}

Result<> Replica::apply_command(const Slice& bytes) {
  const Command command = TRY(from_jute<Command>(bytes));
  Outcome outcome = TRY(state_.apply(command));
  for (const Listener& listener : listeners_) listener(command, outcome);

  // Free the changes with pauses. They hold the last references to the ACLs of deleted znodes, and
  // each ACL may have a thousand strings.
  constexpr std::size_t changes_between_pauses = 64;
  for (; !outcome.changes.empty(); outcome.changes.pop_back()) {
    if (outcome.changes.size() % changes_between_pauses == 0) share_thread();
  }
  return {};
}

quorum::SnapshotPieces Replica::snapshot() {
  return
      [writer = SnapshotWriter(state_)](std::size_t bytes) mutable { return writer.next(bytes); };
}

}  // namespace faultline::zookeeper
