// The users of a container (user_namespaces(7)).
//
// If root has started Faultline, the container has all users of the machine, so a program can become another one. Otherwise the
// kernel allows only one. A program that is to run as a named user has that user's id inside, and the rights of the real user
// outside. So it can read the same files, whoever has started Faultline.
#pragma once

#include <sys/types.h>

#include <string>

#include "base/result.h"

namespace faultline::sim::process {

/// Maps the users and groups of a child's new namespace. `user` is as in MachineOptions.
/// Errors: not_found: there is no such user; unsupported.
Result<> map_users(pid_t child, const std::string& user);

}  // namespace faultline::sim::process
