#include "broker/node/producer_ids.h"

#include <nettle/aes.h>

#include <array>

#include "base/endian.h"

namespace faultline {
namespace {

constexpr int half_bits = 31;
constexpr std::int64_t half_mask = (std::int64_t{1} << half_bits) - 1;
// This bit marks permuted ids. Ids allocated before the cluster had a secret never have it.
constexpr std::int64_t hidden_mark = std::int64_t{1} << (2 * half_bits);
// Up to this many numbers may have been allocated without this broker's knowledge.
constexpr std::int64_t unseen_allocations_max = 1 << 24;

/// Permutes `value` with a Feistel network (Luby and Rackoff, 1988) over AES. Running the same
/// rounds in reverse order inverts the permutation.
std::int64_t permuted(const Uuid& secret, std::int64_t value,
                      std::initializer_list<std::int64_t> rounds) {
  aes128_ctx aes{};
  aes128_set_encrypt_key(&aes, secret.bytes.data());
  for (const std::int64_t round : rounds) {
    const int from = round % 2 == 0 ? 0 : half_bits;
    std::array<std::uint8_t, AES_BLOCK_SIZE> block{};
    store_be(block.data(), round << half_bits | (value >> from & half_mask));
    aes128_encrypt(&aes, block.size(), block.data(), block.data());
    value ^= (load_be<std::int64_t>(block.data()) & half_mask) << (half_bits - from);
  }
  return value;
}

}  // namespace

std::int64_t producer_id_of(const metadata::ProducerIdsRecord& ids, std::int64_t number) {
  if (ids.secret.is_zero()) return number;
  return hidden_mark | permuted(ids.secret, number, {0, 1, 2, 3, 4, 5});
}

bool is_given_out(const metadata::ProducerIdsRecord& ids, std::int64_t id) {
  if (ids.secret.is_zero()) return true;  // The cluster does not require its key yet.
  if (id < hidden_mark) return id < ids.hidden_from;
  return permuted(ids.secret, id - hidden_mark, {5, 4, 3, 2, 1, 0}) <
         ids.next_producer_id + unseen_allocations_max;
}

Outcome<std::int64_t> ProducerIds::next(Time deadline) {
  const Result<Mutex::Guard> guard = taking_.lock(deadline);
  if (!guard) return ApiError(ErrorCode::coordinator_load_in_progress, "no producer ids in time");
  if (left_.count == 0) left_ = TRY(take_block_(deadline));
  --left_.count;
  return left_.first++;
}

}  // namespace faultline
