// The facilities of Linux that the supervisor needs. Containers and distributions forbid some of
// them, and a program would then fail in ways that look like its own fault. So each is tried before
// the first program starts.
#pragma once

#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::sim::process {

struct Facility {
  std::string_view action;  // This text completes the sentence "this machine lets Faultline ...".
  int error = 0;            // The errno, if the kernel refuses the facility.
};

/// Tries each facility in a child process. Later calls return the cached results.
const std::vector<Facility>& facilities();
/// Returns the error of refused_by_machine() for the first facility that the kernel refuses.
Result<> check_facilities();
/// Returns whether programs get a /proc of their own. Linux refuses that where parts of /proc are
/// hidden, as in Docker. Most programs run without it.
bool has_private_proc();

/// Returns instructions for allowing all facilities in Docker, Kubernetes, Ubuntu and GitHub's
/// runners.
std::string_view facility_fixes();
/// Returns an `unsupported` error that names the action and lists the fixes.
Error refused_by_machine(std::string_view action, int error);

}  // namespace faultline::sim::process
