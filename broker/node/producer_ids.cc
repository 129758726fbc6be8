#include "broker/node/producer_ids.h"

#include "base/siphash.h"

namespace faultline {
namespace {

constexpr int half_bits = 31;
constexpr std::int64_t half_mask = (std::int64_t{1} << half_bits) - 1;
// Set in all permuted ids, and in no id from before the cluster had a secret.
constexpr std::int64_t hidden_mark = std::int64_t{1} << (2 * half_bits);
// So many numbers may have been allocated without this broker having heard of it.
constexpr std::int64_t numbers_unheard_of = 1 << 24;

/// A Feistel network (Luby and Rackoff, 1988). The same rounds in the opposite order undo it.
std::int64_t permuted(const Uuid& secret, std::int64_t value, std::initializer_list<std::int64_t> rounds) {
  for (const std::int64_t round : rounds) {
    const int from = round % 2 == 0 ? 0 : half_bits;
    const auto input = static_cast<std::uint64_t>(round << half_bits | (value >> from & half_mask));
    value ^= (static_cast<std::int64_t>(siphash(secret.bytes, input)) & half_mask) << (half_bits - from);
  }
  return value;
}

}  // namespace

std::int64_t producer_id_of(const metadata::ProducerIdsRecord& ids, std::int64_t number) {
  return hidden_mark | permuted(ids.secret, number, {0, 1, 2, 3, 4, 5});
}

bool is_given_out(const metadata::ProducerIdsRecord& ids, std::int64_t id) {
  if (ids.secret.is_zero()) return true;  // the broker has no metadata yet, and so leads nothing
  if (id < hidden_mark) return id < ids.hidden_from;
  return permuted(ids.secret, id - hidden_mark, {5, 4, 3, 2, 1, 0}) < ids.next_producer_id + numbers_unheard_of;
}

Outcome<std::int64_t> ProducerIds::next(Time deadline) {
  const Result<Mutex::Guard> guard = taking_.lock(deadline);
  if (!guard) return Refusal(ErrorCode::coordinator_load_in_progress, "no producer ids in time");
  if (left_.count == 0) left_ = TRY(take_block_(deadline));
  --left_.count;
  return left_.first++;
}

}  // namespace faultline
