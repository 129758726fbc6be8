// Statistics: totals over many runs. Campaigns and hunts keep them, and the statistics of a hunt's
// shards can be added together.
//
// Their size does not grow with the number of runs, because a distribution rounds times to the
// three digits that are displayed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "checkers/examined.h"
#include "checkers/service.h"
#include "reports/row.h"

namespace faultline::reports {

/// The distribution of one metric over all runs, such as the write outage.
struct Distribution {
  std::string label{};
  bool is_time = false;  // Whether the values are nanoseconds. Otherwise they count records.
  /// The number of runs with each value. The map is never empty.
  std::map<std::int64_t, std::uint64_t> runs{};
  std::int64_t worst = 0;  // The worst value, without rounding.
  std::optional<std::uint64_t> worst_seed{};

  std::uint64_t size() const;
  std::int64_t percentile(std::size_t percent) const;
  /// Formats a value with its unit.
  std::string text(std::int64_t value) const;
  /// Returns text such as "median 1.2 s, p90 1.7 s, worst 2.1 s (seed 17)".
  std::string summary() const;
};

/// The runs that have the same verdict.
struct OutcomeCount {
  std::string verdict{};
  std::uint64_t runs = 0;
  std::vector<std::uint64_t> seeds{};  // The lowest seeds, in ascending order.
};

struct Statistics {
  std::vector<OutcomeCount> outcomes{};
  std::map<std::string, std::uint64_t> broken{};  // The number of runs that broke each rule.
  /// The number of runs in which each tolerated anomaly occurred.
  std::map<std::string, std::uint64_t> tolerated{};
  std::map<std::string, std::uint64_t> faults{};  // The number of injected faults of each kind.
  std::vector<checkers::Examined> examined{};
  std::vector<Distribution> distributions{};

  /// The result does not depend on the order in which runs are added.
  Statistics& operator+=(const Statistics& other);
  std::uint64_t runs() const;
};

/// Returns the distributions of a single run. `seed` is empty if the seed alone does not repeat the
/// run.
std::vector<Distribution> distributions_of(const checkers::Service& service,
                                           std::optional<std::uint64_t> seed);

/// The label of the rows of service_rows() that are about one reader each.
inline constexpr std::string_view reader_label = "reader";

/// These functions format metrics for a terminal: the first for one run, the second for many runs.
std::vector<Row> service_rows(const checkers::Service& service);
std::vector<Row> distribution_rows(const Statistics& statistics);

}  // namespace faultline::reports
