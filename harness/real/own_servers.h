// Runs the servers of a user's own system as real processes, with no code from the user for it.
//
// Each process is the test program again. It calls System::deploy() for a run that never begins,
// and runs the one function that Run::add_node() got for its server, on real sockets and files.
// So each server has its own copy of the Deployment. It sends its events and findings to the
// harness, and also the roles and the status of that copy whenever they change.
#pragma once

#include <memory>
#include <string>

#include "harness/run/run.h"

namespace faultline::harness {

/// The hidden command that runs one server. Its arguments are a scenario file, a seed and a name.
inline constexpr const char* serve_command = "serve-node";

/// Use it as RunOptions::deploy. Requires: run.scenario.real is set.
std::unique_ptr<Deployment> deploy_own_servers(Run& run);

/// The other side, in the server's process. Blocks until the server's function returns.
/// Errors: not_found, if the deployment has not passed that server to Run::add_node().
Result<> serve_own_server(const Scenario& scenario, std::uint64_t seed, const std::string& name,
                          const std::function<Result<>(const sim::Program&)>& run_on_machine);

}  // namespace faultline::harness
