// Exposure answers what can happen in a scenario under any of its seeds: which faults hit which
// nodes, and which values a setting takes. The rows of difference_table.cc ask it.
//
// It reads only the scenario, which may be sampled or not. In doubt it answers yes, because a
// difference that a result does not name is a claim that Kafka behaves in the same way.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// A stated fault or a family of faults, with the defaults of its kind.
struct PossibleFault {
  FaultKind kind;
  /// A network fault between servers and clients counts as one of the clients.
  bool hits_server = false;
  bool hits_voter = false;
  bool hits_client = false;
  Duration lasts{};  // These two are the longest values.
  Duration latency{};
  Range<Duration> by{};
};

class Exposure {
 public:
  using Keys = std::initializer_list<std::string_view>;

  /// Requires: `scenario` outlives this object.
  explicit Exposure(const Scenario& scenario);

  const Scenario& scenario() const { return scenario_; }
  const KafkaSpec& spec() const { return spec_of(scenario_); }

  // --- faults ---

  bool has_fault(const std::function<bool(const PossibleFault&)>& is_wanted) const;
  bool hits_server_with(std::initializer_list<FaultKind> kinds) const;
  /// Returns whether a fault can interrupt or delay any node. A wrong wall clock cannot.
  bool is_disturbed() const;
  bool has_disturbed_servers() const;
  /// Returns whether an admin or an action moves replicas.
  bool moves_replicas() const;
  /// Returns whether a partition's leader, and so a coordinator, can be interrupted or replaced.
  bool has_failover() const;
  /// Returns whether a log can lose records that consumers have got.
  bool loses_records() const;

  // --- settings, of brokers and topics alike ---

  bool states(Keys keys) const;
  /// Returns whether the scenario gives one of `keys` a value that contains `part`.
  bool states_text(Keys keys, std::string_view part) const;
  /// Returns whether the scenario gives one of `keys` a number from 0 to `most`.
  bool states_at_most(Keys keys, std::int64_t most) const;
  /// Returns whether it states a key that our broker accepts without effect.
  bool states_ignored_key() const;
  /// Returns a time that no run exceeds: the workload, and the time to catch up.
  Duration longest_run() const { return longest_run_; }
  bool compacts() const;
  /// Returns whether retention can delete records during a run.
  bool deletes_by_retention() const;

  // --- clients ---

  bool has_transactions() const;
  bool has_group(const std::function<bool(const Members&)>& is_wanted) const;  // Or a pipeline.
  bool has_share_group(const std::function<bool(const ShareGroup&)>& is_wanted) const;

 private:
  void add_faults();
  void add_settings();
  bool has_value(Keys keys, const std::function<bool(std::string_view)>& is_wanted) const;

  const Scenario& scenario_;
  const Duration longest_run_;
  std::vector<PossibleFault> faults_;
  std::multimap<std::string, std::string, std::less<>> settings_;
};

}  // namespace faultline::harness
