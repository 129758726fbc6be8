// The fault kinds of `faultline app`. Each kind has one row in the command's result and one name in
// --faults.
//
// A kind has several forms, for example one form per error code. A form is a group of scenario
// faults that the same probe triggers.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "app/trace/expectation.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// The kinds that cost the least and find the most come first. The last two combine the others.
enum class FaultCategory : std::uint8_t {
  kill,
  lost_response,
  late_request,
  server_down,
  cut_off,
  sigterm,
  error_response,
  bad_record,
  move,
  lasting_error,
  refusal,
  change,
  late_response,
  pause,
  metadata,
  network,
  lost_request,
  silence,
  disk_full,
  outage,
  broker_down,
  repeat,
  pairs,
  storm,
};

struct CategoryInfo {
  FaultCategory category;
  std::string_view name;
  std::string_view what;
  std::string_view group{};  // The kinds of one group share a row of the result while they agree.

  bool is_combination() const { return category >= FaultCategory::pairs; }
};

/// Returns the kinds in the order of the FaultCategory enum.
std::span<const CategoryInfo> fault_categories();
inline const CategoryInfo& info_of(FaultCategory category) {
  return fault_categories()[static_cast<std::size_t>(category)];
}

inline bool targets_process(FaultCategory category) { return info_of(category).group == "process"; }

/// The moment before or after one kind of request.
struct Moment {
  const RequestKind* request;
  bool is_after;
  std::string server{};             // Empty means any broker.
  const RequestRow* row = nullptr;  // If set, only the requests of this row are meant.

  /// Returns nullptr if the run never reached this moment.
  const std::vector<Reached>* times_in(const WireTrace& seen) const {
    const auto found = seen.moments.find({probe().name, server});
    return found == seen.moments.end() ? nullptr : &found->second;
  }
  const Probe& probe() const { return is_after ? request->after : request->before; }
};

using FaultForm = std::vector<FaultSpec>;

/// The context for which faults are planned.
struct FaultSetting {
  const Scenario& fault_free;
  const Program& program;
  const AppTrace& baseline;
  const Expectation& expectation;

  bool has_fatal_faults = false;  // Whether to add faults that a correct program need not survive.
  bool is_thorough = false;       // The rare runs and all cells of the matrix are required.
};

// These durations exceed the longest defaults of the common clients for socket.timeout.ms and
// message.timeout.ms, respectively.
inline constexpr Duration late_by = 65s;
inline constexpr Duration outage_time = 320s;
/// A program that still retries after `outage_time` gets one fault of this length.
inline constexpr Duration longest_fault_time = 1h;
/// This is below the usual timeouts, and lets many other requests pass.
inline constexpr Duration briefly_late_by = 2s;
/// Most clients tolerate a fault of this length.
inline constexpr Duration short_fault_time = 20s;

/// Returns: a duration long enough for the program's group to drop the program, and for a
/// queue to take its messages back.
inline Duration beyond_session(const WireTrace& baseline) {
  const ClientTimeouts& timeouts = baseline.client.timeouts;
  return std::max(timeouts.session_or_default(),
                  std::min(timeouts.redelivery, longest_fault_time)) +
         5s;
}

/// Creates the faults that are triggered at one moment.
class FaultMaker {
 public:
  explicit FaultMaker(const Moment& moment) : when_(moment.probe().name) {}

  FaultSpec fault(FaultKind kind, std::string_view node) const;
  FaultSpec lasting(FaultKind kind, std::string_view node, Duration length) const;
  /// Returns a fault that kills the node and keeps it down for `length`.
  FaultSpec away(std::string_view node, Duration length) const;
  /// Returns one error response, or with a length the same error for each such request.
  FaultSpec error(std::string_view error, std::optional<Duration> length = {}) const;
  static FaultSpec with_latency(FaultSpec made, Duration latency);
  static FaultSpec delayed(FaultSpec made, Duration delay);

 private:
  std::string_view when_;
};

/// Returns the forms of `category` that apply at `moment`, the most informative first. The faults'
/// start times are not set yet.
std::vector<FaultForm> forms_of(FaultCategory category, const Moment& moment,
                                const FaultSetting& setting);

/// Returns whether the harness itself writes the program's input to topics or queues, while the
/// program runs.
bool has_changeable_input(const FaultSetting& setting);

}  // namespace faultline::harness
