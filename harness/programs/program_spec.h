// ProgramSpec describes an unmodified program that runs on one or more nodes of a scenario. Every
// system whose servers can be third-party binaries has these keys. The reference is
// docs/guides/testing/servers.md.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/faults/topology.h"
#include "harness/scenario/fields.h"
#include "harness/system.h"

namespace faultline::harness {

/// Selects how a power loss can affect files and their names.
/// `ext4_sync` is mounted with the option `sync`, so each write is durable when it returns.
enum class FileSystem : std::uint8_t { ext4, posix, ext4_sync };
EnumNames<FileSystem> names_of(FileSystem);

/// A server is ready when all conditions that are set here hold.
struct Readiness {
  std::string line;       // The server has printed a line that matches this regular expression.
  std::int64_t port = 0;  // The server accepts a connection on this port.
  Duration within = 60s;

  bool operator==(const Readiness&) const = default;
};

/// Describes where a program is installed. Its directory is prepended to PATH.
struct Package {
  /// The packages that the error message names if the executable is missing.
  std::string name;
  std::string executable;                // If this is empty, nothing is looked for.
  std::vector<std::string> directories;  // These patterns are tried after PATH.
  bool is_in_debian = true;              // Otherwise the packages are those of conda-forge.
  std::string version{};  // The first number that this shell command prints is the major version.

  bool operator==(const Package&) const = default;
};

/// Something that a server can be seen to do. Exactly one member is set, to a regular expression.
struct ProbeSpec {
  std::string line;  // It prints a line that matches.
  /// It is sent a request whose name matches, or whose bytes do if the system knows no names.
  std::string request;
  // It does this to a path below its data directory. For `renames` that is the old or the new path.
  std::string creates;
  std::string renames;
  std::string writes;

  bool operator==(const ProbeSpec&) const = default;
};

/// The command, `init`, `actions`, the values of `environment` and the texts of `files` are
/// templates (template.h).
struct ProgramSpec {
  std::vector<std::string> command;
  std::string init;  // This shell script runs before the command if the disk is empty.
  Package package;
  Named<ConfigText> parameters;  // Values that the templates can refer to.
  std::string directory;         // An empty string means the working directory.
  /// The default is the real user, or `nobody` if a server refuses to run as root.
  std::string user;
  Named<ConfigText> environment;
  std::vector<std::string> inherit_environment;  // See fixed_environment.h.
  Named<ConfigText> files;
  /// Directories that appear in {{files}}, so that a run does not depend on where they are.
  /// "$NAME" stands for the value of a variable of this process.
  Named<ConfigText> mounts;
  Named<ProbeSpec> probes;
  Named<ConfigText>
      actions;             // The shell scripts that the faults `command` and `offline_command` run.
  bool save_data = false;  // Whether a report has the data directories as the run left them.
  Readiness ready;
  FileSystem file_system = FileSystem::ext4;

  bool operator==(const ProgramSpec&) const = default;
};

void describe(Fields& fields, Readiness& ready);
void describe(Fields& fields, Package& package);
void describe(Fields& fields, ProbeSpec& probe);
/// A text alone stands for `line`.
void read_value(const Source& source, Named<ProbeSpec>& probes);
void describe(Fields& fields, ProgramSpec& program);

/// Returns: "PATH=..." for the programs of the package. Errors: not_found, with the fix.
Result<std::string> path_with(const Package& package);

/// Describes the program's command, environment and files as text.
ExternalProgram external_program(const ProgramSpec& program);

/// The placeholders that a program's templates can use, besides those that describe its own node.
struct TemplateNames {
  /// The node lists, which are "peers" and the nodes of other programs.
  std::map<std::string, NodeNames, std::less<>> lists;
  /// Additional values that a system defines.
  std::map<std::string, std::string, std::less<>> texts{};
};

/// Validates `program` and adds any errors to `problems`. `path` is the key of the program's table
/// in the scenario.
void check_program(const ProgramSpec& program, bool is_server, const TemplateNames& names,
                   const std::string& path, Problems& problems);
/// Reports the keys that only a server under test has.
void refuse_keys_of_servers(const ProgramSpec& program, const std::string& path,
                            Problems& problems);

}  // namespace faultline::harness
