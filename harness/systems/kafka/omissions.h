// Collects the clients and the actions that a Kafka scenario states, and that a run did not
// perform.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// Requires: the run's result has its history and its service.
class OmissionList {
 public:
  /// The result lists the omissions in this order.
  enum class Kind : std::uint8_t { idle_client, refused_client, lasting_outage, action };

  explicit OmissionList(const RunState& state);

  /// Returns whether the seed has chosen which clients run.
  bool has_random_clients() const { return state_.run.with_all_clients().has_value(); }
  /// Returns the scenario's tables, with the clients that the seed has switched off.
  const KafkaSpec& stated() const;
  template <class Table>
  static bool is_off(const Table& stated, const std::vector<Table>& running) {
    return !std::ranges::contains(running, stated.name, &Table::name);
  }

  void add(Kind kind, Omission omission);
  void add_client(Kind kind, std::string what, std::string why, bool was_off);
  /// Adds the reader if it has read no record. `noun` is a word such as "consumer".
  void add_if_idle(std::string_view noun, const std::string& reader, std::string why, bool was_off);
  /// Adds to the metric of an action that did happen.
  void count_action(std::string_view action, std::uint64_t times);

  /// Adds the outages that only the healing has ended, and moves everything into the run's result.
  void report() &&;

 private:
  void add_lasting_outages();

  const RunState& state_;
  RunResult& result_;
  std::map<std::string_view, std::uint64_t> records_read_;  // By reader.
  std::multimap<Kind, Omission> omissions_;
};

}  // namespace faultline::harness
