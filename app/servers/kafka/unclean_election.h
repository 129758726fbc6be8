// An unclean election takes records out of the input that the program may have read, and later
// records get their offsets (KIP-320). The brokers do that themselves. The input has two replicas,
// so that the controllers keep their majority with the third broker:
//
//   one replica     ----| down                  | is elected, and lacks those records ---------
//   the other one   ----- takes records alone --| down                  | truncates its log ---
//
// The program need not process the truncated records, and must process all others.
#pragma once

#include "app/plan/planned_run.h"

namespace faultline::harness {

/// The fault with this id counts only if a record was truncated that the program had received.
inline constexpr std::string_view unclean_election_id = "unclean-election";

/// Returns no run unless the setting has fatal faults, and the harness writes to an input topic.
std::vector<PlannedRun> unclean_elections(const FaultSetting& setting);
bool allows_unclean_election(const Scenario& scenario, const IoChannel& input);

/// Returns the indices of the records that their partition no longer has: a later one has no higher
/// offset, or the log ends before them. `log_ends` may lack partitions. Pure.
std::vector<std::size_t> truncated_among(std::span<const FedRecord> input,
                                         std::map<std::string, std::int64_t> log_ends);

}  // namespace faultline::harness
