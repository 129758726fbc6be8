// Reads faultline.toml, which holds named tests. A key is an option of `faultline app`, so the
// command's own parser checks the values, and a new option is a key at once. The reference is
// docs/reference/project-file.md.
#pragma once

#include <filesystem>
#include <span>
#include <vector>

#include "app/model/failure_id.h"
#include "app/project/system_tables.h"
#include "app/project/variables.h"
#include "harness/scenario/document.h"

namespace faultline::harness {

inline constexpr const char* project_file_name = "faultline.toml";

struct ProjectOption {
  enum class Type : std::uint8_t { flag, integer, text, list };

  std::string name;  // "--dead-letter"
  Type type = Type::text;
  std::string help{};
  std::vector<std::string> choices{};
};

/// Returns the key of an option, which is that of a scenario file if there is one.
std::string project_key_of(const std::string& option);

/// The values of one option, as on a command line.
struct ProjectSetting {
  std::string option;
  std::vector<std::string> values;
  std::string place;  // "faultline.toml:4:1: budget"
};

struct ProjectTest {
  std::vector<std::string> command{};
  std::filesystem::path directory{};
  std::vector<ProjectSetting> settings{};
  Variables environment{};                  // The values that the file itself has.
  std::map<std::string, Secret> secrets{};  // The values from elsewhere, which no report may store.
  std::vector<ServiceTable> services{};     // In the order of the file.
  SystemKeys system{};
  std::map<std::string, std::string> places{};  // Of "--client" and "--check".
  std::vector<AcceptedFailure> accepted{};
};

class ProjectFile {
 public:
  /// Errors: invalid_argument, with the line of each wrong key.
  static Result<ProjectFile> parse(const std::filesystem::path& path, std::string_view text,
                                   std::span<const ProjectOption> options);

  /// In the order of the file. A file without [test.NAME] has one test, with an empty name.
  std::vector<std::string> test_names() const;
  /// Reads the test's env files. `shell` has the variables of this process. Errors:
  /// invalid_argument, also for an unknown name.
  Result<ProjectTest> test(const std::string& name, const Variables& shell) const;
  /// Returns those at the top of the file, and then the test's own.
  std::vector<AcceptedFailure> accepted_in(const std::string& name) const;

 private:
  using Interpolate = std::function<Result<std::string>(const Node::Entry&, const std::string&)>;

  Result<std::vector<ServiceTable>> services_in(Node tables, const Variables& known,
                                                const Interpolate& filled) const;
  std::string place_of(const Node::Entry& entry) const;
  Result<Variables> read_env_files(const Node::Entry* entry, const Variables& known) const;

  std::filesystem::path path_;
  Node root_;
  std::vector<ProjectOption> options_;
};

/// Returns a JSON Schema of the file, in draft 7, which the editors' TOML plugins know.
std::string project_schema(std::span<const ProjectOption> options);

}  // namespace faultline::harness
