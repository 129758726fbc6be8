// AppendTicket: identifies an append that is not written yet. An offset alone is not enough,
// because on a full disk the log rolls appends back and reuses their offsets. Each rollback begins
// a new generation. A ticket holds the generation of its append, and `TakenBack` records which
// offsets each generation lost.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/result.h"

namespace faultline {

struct AppendTicket {
  std::int64_t end_offset = 0;  // The offset after the append's last record.
  std::uint64_t generation = 0;
};

class TakenBack {
 public:
  std::uint64_t generation() const { return generation_; }

  /// Records that all appends from `offset` on were taken back for the reason `why`, and begins a
  /// new generation.
  void add(std::int64_t offset, Errc why) {
    // The new entry covers every ticket that an older entry with a higher offset covers.
    while (!entries_.empty() && entries_.back().offset >= offset) entries_.pop_back();
    entries_.push_back({generation_, offset, why});
    ++generation_;
  }

  /// Returns the reason why the append was taken back, or nullopt if it was not.
  std::optional<Errc> reason(const AppendTicket& ticket) const {
    for (const Entry& entry : entries_) {
      if (entry.last_generation >= ticket.generation && ticket.end_offset > entry.offset)
        return entry.why;
    }
    return std::nullopt;
  }

 private:
  struct Entry {
    std::uint64_t last_generation;  // The newest generation of tickets that the entry covers.
    std::int64_t offset;
    Errc why;
  };

  std::uint64_t generation_ = 0;
  std::vector<Entry> entries_;  // The entries are in ascending offset order.
};

}  // namespace faultline
