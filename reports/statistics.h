// Statistics: what many runs add up to. A campaign and a hunt keep them, and those of the shards of a hunt can be added.
//
// Their size does not grow with the number of runs: a distribution keeps times to three digits, which is what is shown of them.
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

/// One number of each run, such as its write outage.
struct Distribution {
  std::string label{};
  bool is_time = false;                          // the values are nanoseconds; else they count records
  std::map<std::int64_t, std::uint64_t> runs{};  // by value; never empty
  std::int64_t worst = 0;                        // not rounded
  std::optional<std::uint64_t> worst_seed{};

  std::uint64_t size() const;
  std::int64_t percentile(std::size_t percent) const;
  /// A value with its unit.
  std::string text(std::int64_t value) const;
  /// "median 1.2 s, p90 1.7 s, worst 2.1 s (seed 17)".
  std::string summary() const;
};

/// The runs with one verdict.
struct OutcomeCount {
  std::string verdict{};
  std::uint64_t runs = 0;
  std::vector<std::uint64_t> seeds{};  // the lowest, in order
};

struct Statistics {
  std::vector<OutcomeCount> outcomes{};
  std::map<std::string, std::uint64_t> broken{};     // runs, by the rule that they broke
  std::map<std::string, std::uint64_t> tolerated{};  // the same for anomalies that are no failures
  std::map<std::string, std::uint64_t> faults{};     // how many were injected, by kind
  std::vector<checkers::Examined> examined{};
  std::vector<Distribution> distributions{};

  /// The result does not depend on the order in which runs are added.
  Statistics& operator+=(const Statistics& other);
  std::uint64_t runs() const;
};

/// Those of a single run. `seed`: nothing if the seed alone does not repeat the run.
std::vector<Distribution> distributions_of(const checkers::Service& service, std::optional<std::uint64_t> seed);

/// For a terminal: the numbers of one run, and those of many.
std::vector<Row> service_rows(const checkers::Service& service);
std::vector<Row> distribution_rows(const Statistics& statistics);

void to_json(nlohmann::json& json, const Statistics& statistics);
/// Throws the library's exceptions, as the library expects of it.
void from_json(const nlohmann::json& json, Statistics& statistics);

}  // namespace faultline::reports
