#include "broker/compaction/key_map.h"

#include <nettle/cmac.h>

#include <algorithm>
#include <utility>

namespace faultline::compaction {
namespace {

constexpr std::size_t table_bytes = 256 << 10;
constexpr std::size_t tables_max = 4096;
constexpr std::size_t first_slots = 8;

}  // namespace

// The memory budget reserves room for one extra table, which holds the old slots while a table
// grows.
KeyMap::KeyMap(const KeyMapConfig& config)
    : hash_(std::make_unique<cmac_aes128_ctx>()),
      tables_(std::clamp<std::size_t>(config.bytes_max / table_bytes, 1, tables_max)),
      slots_max_(std::max<std::size_t>(config.bytes_max / (tables_.size() + 1) / sizeof(Slot), 2)),
      keys_max_(
          std::clamp<std::size_t>(slots_max_ * config.load_percent / 100, 1, slots_max_ - 1)) {
  cmac_aes128_set_key(hash_.get(), reinterpret_cast<const std::uint8_t*>(config.secret.data()));
}

KeyMap::~KeyMap() = default;

KeyMap::Digest KeyMap::digest_of(Bytes key) {
  Digest digest;
  if (!key.empty()) cmac_aes128_update(hash_.get(), key.size(), key.data());
  cmac_aes128_digest(hash_.get(), sizeof(Digest), reinterpret_cast<std::uint8_t*>(digest.data()));
  return digest;
}

KeyMap::Slot& KeyMap::Table::slot_of(const Digest& digest) {
  std::size_t index = digest[1] % slots.size();
  while (slots[index].offset >= 0 && slots[index].digest != digest) {
    if (++index == slots.size()) index = 0;
  }
  return slots[index];
}

void KeyMap::Table::grow_to(std::size_t slot_count) {
  for (const Slot& slot : std::exchange(slots, std::vector<Slot>(slot_count))) {
    if (slot.offset >= 0) slot_of(slot.digest) = slot;
  }
}

bool KeyMap::put(Bytes key, std::int64_t offset) {
  const Digest digest = digest_of(key);
  Table& table = table_of(digest);
  const std::size_t size = table.slots.size();
  if (size < slots_max_ && table.used >= size / 4 * 3)
    table.grow_to(std::min(std::max(2 * size, first_slots), slots_max_));
  Slot& slot = table.slot_of(digest);
  if (slot.offset < 0) {
    if (table.used == keys_max_) return false;
    ++table.used;
  }
  slot = {digest, offset};
  return true;
}

std::int64_t KeyMap::newest(Bytes key) {
  const Digest digest = digest_of(key);
  Table& table = table_of(digest);
  return table.slots.empty() ? -1 : table.slot_of(digest).offset;
}

std::size_t KeyMap::key_count() const {
  std::size_t count = 0;
  for (const Table& table : tables_) count += table.used;
  return count;
}

std::size_t KeyMap::bytes() const {
  std::size_t slots = 0;
  for (const Table& table : tables_) slots += table.slots.size();
  return slots * sizeof(Slot);
}

}  // namespace faultline::compaction
