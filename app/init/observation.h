// Finds in the traces of a run what its programs read, write and lack. Pure.
//
// Each input and output is an item of `reads` or `writes` (programs/channel.h).
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "app/check/difference.h"
#include "app/trace/server_log.h"
#include "base/secret.h"

namespace faultline::harness {

struct ObservedResponse {
  std::string request;  // "POST /orders"
  unsigned status = 0;  // 0 if there was none.
  std::string body;

  bool is_success() const { return status / 100 == 2 || status == 302 || status == 303; }
  bool is_refusal() const { return status != 0 && !is_success(); }
};

/// A fault that makes the program fail with a good record.
struct ServerFault {
  enum class Kind : std::uint8_t { none, refusal, outage };

  Kind kind = Kind::none;
  std::string probe{};
  std::string server{};  // Its node. Empty for the brokers.
  // Both count from the start of the workload. See InjectionTime.
  std::int64_t armed_us = 0;
  std::int64_t reached_us = 0;
};

struct Observation : ChannelUse {
  bool writes_to(const std::string& output) const {
    return outputs.contains(output) || other_outputs.contains(output);
  }

  std::set<std::string> origins;  // "http://localhost:8080", for each port on which one listens.
  std::map<std::string, std::string> readers;  // The application for each of `inputs`.
  std::set<std::string> libraries;
  std::set<std::string> opened_files;       // See CodeLeads.
  std::set<std::string> missing_addresses;  // HOST, if the name is unknown, or HOST:PORT.
  std::set<std::string> used_servers;       // They have got a request that Faultline could read.
  std::set<std::string> read_servers;       // They have got a lookup.
  std::set<std::string> default_responses;  // See Interference.
  std::string server_error;
  Secret failed_request;                 // See WireTrace::last_failed_request.
  std::set<std::string> used_databases;  // They have got SQL, or a command for documents.
  /// One refusal of a record, and an outage of each server that the work on a record needs.
  std::vector<ServerFault> possible_faults;
  /// The outputs after a write to which the same process has received that input again.
  std::set<std::string> retry_outputs;
  std::map<std::string, std::string> errors;  // The text for each form of ErrorLine.
  std::string error_about_input;              // The first of them that has an id.

  std::vector<ObservedResponse> responses;
  std::vector<std::string> reactions;  // The lines that were printed once there was input.
  bool prints_ids = false;
  bool keeps_one_input = false;  // It has written one input to its servers, and none of the others.
  bool skips_partitions = false;
  /// For each item of `writes`: its rows, or the last value of each of its keys.
  std::map<std::string, std::set<std::string>> states;
  std::map<std::string, std::size_t> record_counts;  // Likewise, of its different records.
  std::map<std::string, std::size_t> id_counts;      // Likewise, of the inputs whose ids it has.
  std::vector<std::string> examples;                 // One record of each item of `writes`.
  std::set<std::string> stored_outputs;  // The items of `writes` in which the harness has read ids.
  std::set<std::string> overwritten_outputs;  // Those of them that have lost some ids again.
  bool has_checked = false;                   // A check has run after a successful request.

  bool is_out_of_time = false;          // The run was ended early.
  std::string crash;                    // Which program has first crashed, and how.
  std::vector<std::string> last_words;  // Its errors, and then its last lines.
};

Observation observe(std::span<const TracedApp> applications);

/// A worker process sends an observation as this text.
std::string encode(const Observation& seen);
Observation decode_observation(const std::string& text);

}  // namespace faultline::harness
