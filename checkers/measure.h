// The measures that a [[property]] can bound (docs/guides/testing/properties.md).
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

namespace faultline::checkers {

enum class Measure : std::uint8_t {
  none,                // The property has a command instead.
  produce_latency,     // The time from a send to its acknowledgement.
  end_to_end_latency,  // The time from a send to the first poll that returns its record.
  throughput,          // The number of acknowledged records in each second.
  consumer_lag,  // The number of a partition's acknowledged records that no consumer has read yet.
  replica_lag,   // The number of records by which a running replica is behind its leader.
  time_without_leader,  // The continuous time for which a partition has no leader.
};

inline std::span<const std::pair<Measure, std::string_view>> names_of(Measure) {
  using enum Measure;
  static constexpr auto names = std::to_array<std::pair<Measure, std::string_view>>(
      {{produce_latency, "produce_latency"},
       {end_to_end_latency, "end_to_end_latency"},
       {throughput, "throughput"},
       {consumer_lag, "consumer_lag"},
       {replica_lag, "replica_lag"},
       {time_without_leader, "time_without_leader"}});
  return names;
}

/// Whether the samples of `measure` are nanoseconds. Other measures count records.
inline bool measures_time(Measure measure) {
  return measure == Measure::produce_latency || measure == Measure::end_to_end_latency ||
         measure == Measure::time_without_leader;
}

/// Whether `measure` is sampled inside the brokers. Other measures come from the history.
inline bool is_sampled_in_cluster(Measure measure) {
  return measure == Measure::replica_lag || measure == Measure::time_without_leader;
}

}  // namespace faultline::checkers
