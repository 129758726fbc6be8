#include "quorum/node/proposer.h"

#include <algorithm>

#include "codec/reader.h"

namespace faultline::quorum {
namespace {

constexpr std::size_t batches_under_way_max = 2;
// A batch holds at least one command, even if that command exceeds this limit.
constexpr std::size_t batch_bytes_max = 256 << 10;
constexpr int timeout_doublings_max = 3;

template <class Commands>
Slice encode_batch(std::uint64_t origin, std::int64_t number, const Commands& commands) {
  std::size_t bytes = sizeof origin + sizeof number;
  for (const Slice& command : commands) bytes += codec::frame_length_bytes + command.size();
  codec::Encoder encoder(bytes);
  encoder.integer(origin);
  encoder.integer(number);
  for (const Slice& command : commands) {
    encoder.integer(static_cast<std::int32_t>(command.size()));
    encoder.bytes(command);
  }
  return std::move(encoder).finish().front();
}

}  // namespace

Result<Batch> decode_batch(const Slice& entry) {
  codec::Reader reader(entry);
  Batch batch;
  if (!reader.integer(batch.origin) || !reader.integer(batch.number)) return reader.error();
  while (reader.remaining() > 0) {
    std::uint32_t length = 0;
    if (!reader.integer(length) || !reader.slice(length, batch.commands.emplace_back()))
      return reader.error();
    if (length == 0) return Error(Errc::malformed, "an empty command");
  }
  return batch;
}

Slice batch_of(std::span<const Slice> commands) { return encode_batch(0, 0, commands); }

Proposer::Proposer(Env& env, Node& node)
    : clock_(env.clock), node_(node), origin_(env.random.stream("proposer").next() | 1) {}

void Proposer::submit(const Slice& command) {
  waiting_.push_back(command);
  if (under_way_.size() < batches_under_way_max) changed_.notify_one();
}

Result<> Proposer::run() {
  for (;;) {
    if (node_.core().leader()) {
      if (sent_in_ != node_.core().term() || clock_.now() >= send_again_at_) send_again();
      send_new();
    } else {
      sent_in_.reset();
    }

    if (under_way_.empty() || !sent_in_) {
      send_again_at_ = no_deadline;
    } else if (send_again_at_ == no_deadline) {
      const Duration first_timeout = node_.config().raft.election_timeout / 2;
      send_again_at_ =
          after(clock_.now(), first_timeout * (1 << std::min(attempts_, timeout_doublings_max)));
    }

    if (Result<> woken = changed_.wait(send_again_at_); !woken && woken.error() == Errc::cancelled)
      return woken;
  }
}

/// Resends the batches in flight. Once one batch is resent, all later batches are resent too, to
/// preserve their order.
void Proposer::send_again() {
  const bool has_new_leader = std::exchange(sent_in_, node_.core().term()) != node_.core().term();
  attempts_ = has_new_leader ? 0 : attempts_ + 1;
  send_again_at_ = no_deadline;
  bool follows_a_copy = has_new_leader;
  for (Sent& sent : under_way_) {
    if (sent.is_in_own_log && !follows_a_copy) continue;
    sent.is_in_own_log = node_.forward(sent.batch);
    follows_a_copy = true;
  }
}

void Proposer::send_new() {
  while (!waiting_.empty() && under_way_.size() < batches_under_way_max) {
    auto end = waiting_.begin();
    for (std::size_t bytes = 0; end != waiting_.end() && bytes < batch_bytes_max; ++end)
      bytes += end->size();
    ++last_number_;
    Sent sent{
        .number = last_number_,
        .batch = encode_batch(origin_, last_number_, std::ranges::subrange(waiting_.begin(), end))};
    waiting_.erase(waiting_.begin(), end);
    sent.is_in_own_log = node_.forward(sent.batch);
    under_way_.push_back(std::move(sent));
  }
}

void Proposer::applied(const Batch& batch) {
  if (batch.origin != origin_ || under_way_.empty() || batch.number < under_way_.front().number)
    return;
  if (batch.number == under_way_.front().number) {
    under_way_.pop_front();
    attempts_ = 0;
    send_again_at_ = no_deadline;
  } else {
    // This batch has overtaken a lost batch. Both batches must be resent in their original order.
    for (Sent& sent : under_way_) sent.is_in_own_log = false;
  }
  changed_.notify_one();
}

void Proposer::stepped() {
  const bool has_same_leader = node_.core().leader() ? sent_in_ == node_.core().term() : !sent_in_;
  if (!has_same_leader) changed_.notify_one();
}

void Proposer::forget_all() {
  waiting_.clear();
  under_way_.clear();
}

}  // namespace faultline::quorum
