// Finds a Command and executes it in the current process.
#pragma once

#include <sys/types.h>

#include <optional>

#include "sim/process/machine.h"

namespace faultline::sim::process {

/// Replaces this newly forked process with the command. Its stdin is `input`, or else /dev/null.
/// Its stdout is `output` and its stderr is `errors`. `last_step` runs just before the exec. If the
/// command cannot be started, the exit status is the value of errno.
[[noreturn]] void execute(const Command& command, int output, int errors, void (*last_step)(),
                          int input = -1);

/// Like execute(), but keeps the session, the limit of core dumps and the terminal's variables.
/// Returns: the value of errno, and only if the command cannot be started.
int replace_process(const Command& command, int input, int output, int errors, void (*last_step)());

/// Blocks until the child has ended, and reaps it.
Exit wait_for_exit(pid_t child);

/// Removes the environment variables that differ between terminals, and sorts the rest. Otherwise a
/// seed would not reproduce in another terminal: even an unused variable shifts the program's stack
/// and the timing of its garbage collection.
void normalize_environment();

/// Returns the value that a program would inherit for this variable, or nullptr.
const char* inherited_value(const std::string& name);

/// Returns the value that a program gets if its Command has this `environment`.
std::optional<std::string> value_in(const std::vector<std::string>& environment,
                                    const std::string& name);

/// An empty path stands for the working directory.
std::string absolute_path(const std::string& path);
bool is_directory(const std::string& path);

/// Returns the path of this program, also after a build has replaced the file.
std::string own_executable();

/// Returns the error of cannot_start() if execute() would not find the command.
Result<> find_executable(const Command& command);

/// Looks for an executable in PATH, in the active conda environment, and in `patterns` (glob(7)).
/// Among the matches of a pattern, the highest version is tried first.
/// Returns: the executable's directory, or nothing if it is not found. For a link to the same name
/// elsewhere, that is the directory of its target.
std::optional<std::string> directory_with(const std::string& executable,
                                          const std::vector<std::string>& patterns);

/// The error for the user if execute() has ended with `status`.
Error cannot_start(const Command& command, int status);

}  // namespace faultline::sim::process
