// KeyMap: the newest offset of each key that a pass of compaction has read, in bounded memory.
//
// A key is identified by its 128-bit AES-CMAC (RFC 4493) under this map's secret, so that every key
// costs the same 24 bytes. Two keys with the same digest would delete each other's records. Kafka
// uses MD5, for which collisions are published. Here, a producer that does not know the secret can
// neither construct a collision nor overload one part of the table.
//
// The map consists of many small open-addressed tables that each grow on demand. So growing never
// takes long, and never needs a second copy of much memory.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/bytes.h"

struct cmac_aes128_ctx;

namespace faultline::compaction {

struct KeyMapConfig {
  /// The memory limit (log.cleaner.dedupe.buffer.size). At least one key always fits.
  std::size_t bytes_max = 128 << 20;
  std::size_t load_percent = 90;  // log.cleaner.io.buffer.load.factor
  std::array<std::uint64_t, 2> secret{};
};

class KeyMap {
 public:
  explicit KeyMap(const KeyMapConfig& config);
  ~KeyMap();

  /// Returns: false if the key is new and the map is full. Requires: offset >= 0.
  bool put(Bytes key, std::int64_t offset);
  /// Returns the offset that was last stored for `key`, or -1 for an unknown key.
  std::int64_t newest(Bytes key);

  std::size_t key_count() const;
  /// Returns the total size of all tables.
  std::size_t bytes() const;

 private:
  using Digest = std::array<std::uint64_t, 2>;
  struct Slot {
    Digest digest{};
    std::int64_t offset = -1;  // The value -1 marks a free slot.
  };
  struct Table {
    std::vector<Slot> slots;  // Unless the vector is empty, at least one slot is free.
    std::size_t used = 0;

    /// Returns the slot that holds `digest`, or else the free slot in which to insert it.
    /// Requires: `slots` is not empty.
    Slot& slot_of(const Digest& digest);
    void grow_to(std::size_t slot_count);
  };

  Digest digest_of(Bytes key);
  Table& table_of(const Digest& digest) { return tables_[digest[0] % tables_.size()]; }

  std::unique_ptr<cmac_aes128_ctx> hash_;
  std::vector<Table> tables_;
  const std::size_t slots_max_;  // The maximum number of slots per table.
  const std::size_t keys_max_;   // The maximum number of keys per table.
};

}  // namespace faultline::compaction
