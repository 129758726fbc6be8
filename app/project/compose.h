// Reads the services of Compose files, as far as a test needs them. It follows the Compose
// specification for interpolation, anchors, `env_file`, `extends`, `include`, profiles, and the
// merging of several files with `!reset` and `!override`.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <vector>

#include "app/project/variables.h"

namespace faultline::harness {

struct ComposeVariable {
  std::string name;
  std::optional<std::string> text;  // Before interpolation. Without it, the value is the shell's.
  std::string value{};
};

struct ComposePort {
  int published = 0;  // 0 if Docker chooses it.
  int target = 0;
};

/// All paths are relative to the working directory, unless the file has absolute ones.
struct ComposeService {
  std::string name;
  std::string place{};  // "compose.yaml:12"
  std::string image{};
  std::filesystem::path dockerfile{};  // Set if the service is built.
  std::filesystem::path context{};
  std::string stage{};  // The `target` of its build.
  std::string working_directory{};
  // These four are lines for a shell.
  std::string entrypoint{};
  std::string command{};
  std::string raw_entrypoint{};  // Before interpolation.
  std::string raw_command{};
  std::set<std::string> hosts{};  // The names under which other services reach it.
  std::vector<ComposePort> ports{};
  std::vector<ComposeVariable> environment{};
  std::vector<std::string> env_files{};
  std::map<std::string, std::filesystem::path> mounts{};  // The key is the path in the container.
  std::set<std::string> profiles{};
  std::set<std::string> dependencies{};
  std::set<std::string> awaited_jobs{};  // The dependencies that must have completed.
  int replicas = 1;
  bool has_host_network = false;
  std::set<std::string> docker_hosts{};  // The names that its `extra_hosts` give to Docker's host.
  std::set<std::string> ignored_keys{};  // They may change how it behaves, and a test lacks them.

  /// All of its variables with their values, and the env file of each one that comes from there.
  Variables values{};
  Variables origins{};
};

struct ComposeProject {
  std::vector<ComposeService> services{};
  std::vector<std::string> files{};   // All Compose files that were read.
  std::vector<std::string> dotenv{};  // The files whose variables were used for interpolation.
  Variables variables{};              // Those of the shell and of `dotenv`.
  std::vector<std::string> warnings{};
};

/// Returns the text of a file, or nothing if there is none.
using ReadFile = std::function<std::optional<std::string>(const std::filesystem::path&)>;

/// Returns the standard Compose file of a folder and its override file, or no files.
std::vector<std::string> compose_files_in(const std::filesystem::path& folder,
                                          const ReadFile& read);

/// Later files override earlier ones. Requires: there is one. Errors: invalid_argument, which
/// begins with "FILE:LINE".
Result<ComposeProject> read_compose(const std::vector<std::string>& files, const Variables& shell,
                                    const ReadFile& read);

}  // namespace faultline::harness
