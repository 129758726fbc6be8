// What a cluster can do beyond Kafka's protocol, and which parts of a scenario need that. A
// scenario is refused only for a capability that its cluster lacks.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

enum class Capability : std::uint8_t {
  known_bugs,   // The code has Faultline's switches.
  memory,       // The harness can read the servers' memory.
  credentials,  // The harness can give the servers certificates and users.
  late_start,   // The harness can keep a server from starting with the others.
  simulation,   // The servers are in the simulator, with its disks, addresses and restarts.
};

/// A part of a scenario that needs a capability which its cluster lacks.
struct Lack {
  std::string path;  // Of the key in the scenario.
  Capability capability;
  /// Removes the part. It is null if the part is what the scenario is about.
  void (*leave_out)(Scenario& scenario);

  /// Returns a sentence that names the capability.
  std::string text() const;
};

/// The cluster is the real one if `scenario.real` is set, or else that of [cluster.program], or
/// else our simulated one, which lacks nothing.
std::vector<Lack> lacks_of(const Scenario& scenario);

/// Removes what the cluster lacks. Returns: the paths of those parts. Errors: unsupported, if one
/// cannot be left out.
Result<std::vector<std::string>> leave_out_lacks(Scenario& scenario);

}  // namespace faultline::harness
