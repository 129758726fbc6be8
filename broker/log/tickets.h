// AppendTicket: names an append that is not written yet. If the disk is full the log takes the
// append back, and gives its offsets to other batches, so that an offset alone does not say which
// append is meant. Whenever the log takes appends back, a new generation of its end begins; a
// ticket has the generation in which its append was made, and TakenBack knows what each generation
// lost.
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

  /// All appends from `offset` on are taken back, because of `why`. Begins a new generation.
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
