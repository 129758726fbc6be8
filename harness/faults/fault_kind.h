// The kinds of fault that a scenario can use, and their parameters.
//
// A single table drives parsing, validation, sampling, printing and the reference documentation.
// The parser rejects a parameter that a fault does not take, so none is silently ignored.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/random.h"
#include "base/time.h"
#include "harness/scenario/values.h"

namespace faultline::harness {

enum class FaultKind : std::uint8_t {
  // process
  power_loss,
  kill,
  stop,
  wipe,
  rename_host,
  pause,
  slow_node,
  // disk
  sync_error,
  write_error,
  read_error,
  metadata_error,
  disk_full,
  read_only,
  slow_disk,
  disk_stall,
  directory_failure,
  directory_loss,
  bit_rot,
  latent_sector_error,
  misdirected_write,
  lost_write,
  lying_flush,
  // network
  partition,
  one_way_partition,
  split,
  bridge,
  clog,
  swizzle,
  hold_request,
  hold_response,
  packet_loss,
  short_reads,
  slow_reader,
  reset,
  half_open,
  refuse,
  slow_network,
  // clock
  clock_step,
  clock_drift,
  clock_freeze,
  // servers that are unmodified programs
  late_thread,
  truncate,
  command,
  offline_command,
  // an operator's actions, which are beyond the fault model
  start_empty,
  reformat,
  restore_backup,
  copy_directory,
  found_anew,
  force_recovery,
  // These faults occur between an unmodified program and the servers.
  lost_response,
  late_response,
  error_response,
  half_sent_request,
  throttle,
  no_leader,
  missing_topic,
  missing_partition,
  unresolved_names,
  lasting_error,
  refuse_record,
  late_request,
  // These faults change a program's input or its instances.
  bad_record,
  repeat_record,
  add_partition,
  add_instance,
};

/// Describes a fault's effect, parameters and target. It becomes one line of the reference
/// documentation.
struct FaultInfo {
  FaultKind kind;
  std::string_view name;
  std::string_view what;
  /// The parameters that the fault takes, with their default values.
  std::optional<Range<Duration>> lasts = {};          // The fault's duration (the key "for").
  std::optional<Range<Duration>> restart_after = {};  // The time that the node stays down.
  std::optional<Range<Duration>> latency = {};  // The latency that is added to each operation.
  std::optional<Range<Duration>> by = {};       // The size of a clock jump, which may be negative.
  std::optional<Range<std::int64_t>> count = {};  // The number of pages, sectors or writes.
  /// The clock drift in parts per million, which may be negative.
  std::optional<Range<std::int64_t>> ppm = {};
  std::optional<Range<std::int64_t>> factor = {};  // The slowdown factor.
  std::optional<Ratio> share = {};                 // The fraction of operations that are affected.
  bool takes_node = true;                          // If false, the fault hits all nodes.
  bool takes_peer = false;                         // The fault acts between two nodes.
  bool takes_path = false;  // The fault hits files whose path contains the given text.
};

std::span<const FaultInfo> fault_infos();
const FaultInfo& info_of(FaultKind kind);
EnumNames<FaultKind> names_of(FaultKind);
std::span<const Alias<FaultKind>> aliases_of(FaultKind);

/// Returns whether only Deployment::on_fault() can inject the fault.
bool needs_system(FaultKind kind);
/// Returns whether the fault happens between an unmodified program and the servers.
inline bool is_of_program(FaultKind kind) { return kind >= FaultKind::lost_response; }
inline bool runs_action(FaultKind kind) {
  return kind == FaultKind::command || kind == FaultKind::offline_command;
}
inline bool is_of_server_program(FaultKind kind) {
  return kind == FaultKind::late_thread || kind == FaultKind::truncate || runs_action(kind);
}
inline bool changes_input(FaultKind kind) {
  return kind >= FaultKind::bad_record && kind <= FaultKind::add_partition;
}
inline bool gives_error(FaultKind kind) {
  return kind == FaultKind::error_response || kind == FaultKind::lasting_error;
}
/// Returns whether the fault is an operator's action. Such a fault takes a run of our own servers
/// beyond the fault model (Run::is_beyond_fault_model()).
inline bool is_of_operator(FaultKind kind) {
  return kind >= FaultKind::start_empty && kind <= FaultKind::force_recovery;
}
inline bool holds_message(FaultKind kind) {
  return kind == FaultKind::hold_request || kind == FaultKind::hold_response;
}
inline bool hits_directory(FaultKind kind) {
  return kind == FaultKind::directory_failure || kind == FaultKind::directory_loss;
}

/// Returns whether the fault destroys data that a server has synced, without the server's
/// knowledge.
bool destroys_data(FaultKind kind);

}  // namespace faultline::harness
