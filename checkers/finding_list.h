// FindingList: collects and counts all findings, but describes only the first few of each anomaly.
//
// A callback makes the text of a finding, so a history with 100,000 violations costs 100,000
// increments instead of 100,000 sentences.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.h"
#include "checkers/rules.h"
#include "checkers/verdict.h"

namespace faultline::checkers {

class FindingList {
 public:
  FindingList(const std::vector<std::string>& tolerated, std::uint32_t per_anomaly)
      : tolerated_(tolerated), per_anomaly_(per_anomaly) {}

  /// Counts one violation of the rule `name`. If it is to be described, calls `make()` for the
  /// Finding (its subject, witness and sentence).
  template <class Make>
  void add(std::string_view name, Make make) {
    add_to(kind_of(name, !is_tolerated(name)), make);
  }
  /// Like add(), but this instance is a failure even if `name` is tolerated.
  template <class Make>
  void add_failure(std::string_view name, Make make) {
    add_to(kind_of(name, true), make);
  }

  bool is_tolerated(std::string_view name) const {
    return std::find(tolerated_.begin(), tolerated_.end(), name) != tolerated_.end();
  }

  bool has_failure() const {
    return std::any_of(kinds_.begin(), kinds_.end(),
                       [](const Kind& kind) { return kind.total.failure; });
  }

  /// Adds findings that are already built.
  void add(std::vector<Finding> findings) {
    for (Finding& finding : findings) {
      const std::string name = finding.anomaly;
      add(name, [&] { return std::move(finding); });
    }
  }

  /// Moves all findings into `verdict`: failures first, and causes before their consequences.
  void into(Verdict& verdict) && {
    std::sort(kinds_.begin(), kinds_.end(),
              [](const Kind& a, const Kind& b) { return a.sort_key() < b.sort_key(); });
    for (Kind& kind : kinds_) {
      verdict.counts.push_back(kind.total);
      std::move(kind.findings.begin(), kind.findings.end(), std::back_inserter(verdict.findings));
    }
  }

 private:
  struct Kind {
    AnomalyCount total;
    std::size_t rank = 0;
    std::vector<Finding> findings{};

    std::pair<bool, std::size_t> sort_key() const { return {!total.failure, rank}; }
  };

  template <class Make>
  void add_to(Kind& kind, Make make) {
    if (kind.total.count++ >= per_anomaly_) return;
    Finding finding = make();
    finding.anomaly = kind.total.anomaly;
    finding.failure = kind.total.failure;
    kind.findings.push_back(std::move(finding));
  }

  Kind& kind_of(std::string_view name, bool failure) {
    for (Kind& kind : kinds_) {
      if (kind.total.anomaly == name && kind.total.failure == failure) return kind;
    }
    const std::size_t rank = rank_of(name);
    ENSURE(rank < all_rules().size());
    kinds_.push_back({.total = {std::string(name), failure, 0}, .rank = rank});
    return kinds_.back();
  }

  const std::vector<std::string>& tolerated_;
  const std::uint32_t per_anomaly_;
  std::vector<Kind> kinds_;
};

}  // namespace faultline::checkers
