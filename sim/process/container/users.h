// The users of a container (user_namespaces(7)).
//
// If root started Faultline, the container has all users of the machine, so a program can switch to
// another user. Otherwise the kernel allows only one user. A program that should run as a named
// user has that user's id inside the container, and the real user's rights outside. So the program
// can read the same files regardless of who started Faultline.
#pragma once

#include <sys/types.h>

#include <string>

#include "base/result.h"

namespace faultline::sim::process {

/// Maps the users and groups of a child's new namespace. `user` is as in MachineOptions.
/// Errors: not_found: there is no such user; unsupported.
Result<> map_users(pid_t child, const std::string& user);

}  // namespace faultline::sim::process
