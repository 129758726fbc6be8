// Finds in the trace of a fault-free run what a program reads, writes and lacks. Pure.
//
// Each input and output is an item of `reads` or `writes` (programs/channel.h).
#pragma once

#include <set>
#include <string>
#include <vector>
#include "harness/app/trace/server_log.h"

namespace faultline::harness {

struct Observation : ChannelUse {
  std::vector<std::string> ranked_inputs;   // The shortest name comes first.
  bool has_acknowledged_input = false;      // All of it, or there was none.
  std::set<std::string> missing_addresses;  // HOST, if the name is unknown, or HOST:PORT.
  std::set<std::string> used_servers;       // They have got a request that Faultline could read.
  std::set<std::string> default_responses;  // See Interference.
  std::string server_error;
  std::string crash;  // How the program has first crashed, with its last lines.
  std::vector<std::string> last_lines;
};

Observation observe(const AppTrace& trace);

}  // namespace faultline::harness
