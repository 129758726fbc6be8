// Finds in the trace of a fault-free run what a program reads, writes and lacks. Pure.
//
// Each input and output is an item of `reads` or `writes` (app/records/channel.h).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/app/trace/trace.h"

namespace faultline::harness {

/// A test of Redis sees the commands of queues only if it names one. So a watched run names this.
inline constexpr const char* watched_redis_key = "faultline-init";

struct Observation {
  std::vector<std::string> inputs;      // The shortest name comes first.
  bool has_script_input = false;        // Only a framework can write to such a queue.
  bool has_acknowledged_input = false;  // All of it, or there was none.
  std::set<std::string> outputs;        // Their records have the ids of the input.
  std::set<std::string> other_outputs;

  std::set<std::string> missing_topics;
  std::set<std::string> missing_addresses;  // HOST, if the name is unknown, or HOST:PORT.
  std::set<std::string> used_servers;       // They have got a request that Faultline could read.
  std::set<std::string> default_responses;  // See Interference.
  std::string server_error;
  std::string crash;  // How the program has first crashed, with its last lines.
  std::vector<std::string> last_lines;
};

Observation observe(const AppTrace& trace);

}  // namespace faultline::harness
