// The checkers of Jepsen's and Maelstrom's workloads for messaging
// (docs/concepts/consistency-models.md#queues-sets-and-counters).
//
// These checkers count values instead of searching for a valid order. So their running time is
// proportional to the history, and they accept systems that reorder, repeat or lag. Each object is
// checked separately. The verdict is `unknown` if the history could not have revealed a loss.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "checkers/messaging/history.h"
#include "checkers/verdict.h"

namespace faultline::messaging {

enum class Checker : std::uint8_t {
  total_queue,
  unordered_queue,
  set,
  set_full,
  broadcast,
  counter,
  g_counter,
  pn_counter,
  unique_ids,
  bank,
};

std::vector<Checker> all_checkers();
/// Returns a name such as "total-queue" or "set-full".
std::string_view to_string(Checker checker);
/// Parses the names that to_string() returns. Maelstrom's "g-set" means set-full.
std::optional<Checker> parse_checker(std::string_view name);
/// Returns the anomalies that `checker` can report.
std::vector<std::string> anomalies_of(Checker checker);

struct Count {
  /// The name used in Jepsen's results, such as "acknowledged", "recovered" or "never-read".
  std::string_view name;
  std::uint64_t count = 0;
};

/// The quantiles at which latencies are given, in percent.
inline constexpr std::array<std::size_t, 5> latency_percents{0, 50, 95, 99, 100};

struct Latencies {
  std::string_view name;  // "stable" or "lost"
  std::array<Duration, latency_percents.size()> quantiles{};
};

struct Report {
  checkers::Verdict verdict;  // The verdict's witnesses are indices into History::operations.
  std::vector<Count> counts;  // The counts, summed over all objects.
  std::vector<Latencies> latencies;  // Only set-full and broadcast report latencies.
};

/// Checks `history`. The anomalies in `tolerated` are reported, but are not failures.
Report check(Checker checker, const History& history, std::span<const std::string> tolerated = {});

}  // namespace faultline::messaging
