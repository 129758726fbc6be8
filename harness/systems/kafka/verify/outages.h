// When the partitions of a history took no writes. checkers::Service only has the length of the longest such time, and an
// operator who has restarted three brokers wants to see three.
#pragma once

#include <cstddef>
#include <vector>

#include "checkers/history.h"

namespace faultline::harness::verify {

struct Outage {
  Time begin{};
  Time end{};
  std::size_t partitions = 0;  // how many were affected
  bool ended = true;           // else it still lasted at the end of the load

  bool operator==(const Outage&) const = default;
};

/// The times, from `length_min` on, in which a partition acknowledged no write although a client waited for one. Those that
/// overlap are joined. Sends with acks=0 and transactions do not count.
/// Returns: them in order of time; none reaches beyond `load_end`.
std::vector<Outage> write_outages(const checkers::LogHistory& history, Time load_end, Duration length_min);

}  // namespace faultline::harness::verify
