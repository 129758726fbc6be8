// Observation: all that one run shows of a program. Times are those of the world.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/probe.h"
#include "harness/systems/kafka/programs/wire_log.h"
#include "sim/process/machine.h"

namespace faultline::harness {

inline constexpr std::size_t output_records_max = 500'000;
inline Error too_much_output() {
  return {Errc::too_large,
          "the program writes more than 500,000 records in a run; give it less to do, or let it sleep between them"};
}

/// One process of an instance, from its start to its end.
struct ProgramStart {
  std::string node;
  Time began{};
  std::optional<Time> terminated{};  // when it got SIGTERM
  std::optional<Time> ended{};
  std::optional<sim::process::Exit> exit{};  // none after a fault has killed it
  std::deque<std::string> last_lines{};      // of both outputs
};

struct FedRecord {
  std::string partition;
  std::int64_t offset = 0;
  std::string value;
};

struct Observation {
  explicit Observation(const Identity& of_records) : identity(of_records), wire(of_records) {}

  Identity identity;
  WireLog wire;
  std::deque<ProgramStart> starts;
  std::map<const Probe*, std::vector<Time>> moments;  // when each probe of a request was reached
  std::vector<FedRecord> input;
  std::vector<checkers::OutputRecord> output;
  std::set<std::pair<std::size_t, std::string>> confirmed;  // by which start, and the id
  Time began{};                                             // the workload
  std::optional<Time> input_ended;
  Time last_output{};
  std::size_t records_sent = 0;
  bool has_finished = false;         // each instance has exited with status 0 by itself
  bool has_committed_input = false;  // to its end
  bool uses_security = false;        // it has tried TLS or SASL
  std::optional<Error> failure;      // the program could not be run
};

}  // namespace faultline::harness
