// Finds the periods in which the partitions of a history accepted no writes. checkers::Service only
// has the length of the longest outage, but an operator who has restarted three brokers wants to
// see three outages.
#pragma once

#include <cstddef>
#include <vector>

#include "checkers/history.h"

namespace faultline::harness::verify {

struct Outage {
  Time begin{};
  Time end{};
  std::size_t partitions = 0;  // The number of affected partitions.
  bool ended = true;           // This is false if the outage lasted until the end of the load.

  bool operator==(const Outage&) const = default;
};

/// Finds the periods of at least `length_min` in which a partition acknowledged no write although a
/// client was waiting. Overlapping periods are merged. Sends with acks=0 and transactions do not
/// count.
/// Returns: the outages in order of time. None extends past `load_end`.
std::vector<Outage> write_outages(const checkers::LogHistory& history, Time load_end,
                                  Duration length_min);

}  // namespace faultline::harness::verify
