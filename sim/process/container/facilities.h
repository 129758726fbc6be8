// The facilities of Linux that the supervisor needs. Containers and distributions forbid some of them, and a program would then
// fail in ways that look like its own fault. So each is tried before the first program starts.
#pragma once

#include <string_view>
#include <vector>

#include "base/result.h"

namespace faultline::sim::process {

struct Facility {
  std::string_view action;  // It completes "this machine lets Faultline ...".
  int error = 0;            // the errno of a refusal
};

/// Tries each in a child process, once in the life of this process.
const std::vector<Facility>& facilities();
/// Errors: as refused_by_machine(), for the first facility that the kernel refuses.
Result<> check_facilities();

/// Lines that say how Docker, Kubernetes, Ubuntu and GitHub's runners allow all of them.
std::string_view facility_remedies();
/// An error of the code `unsupported` that names the action, with the remedies.
Error refused_by_machine(std::string_view action, int error);

}  // namespace faultline::sim::process
