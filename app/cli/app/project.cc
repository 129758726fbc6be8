#include "app/cli/app/project.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "app/cli/app/app_scenario.h"
#include "app/cli/app/project_search.h"
#include "base/shell_quote.h"
#include "cli/common/interruption.h"
#include "harness/campaign/files.h"
#include "harness/programs/passed_environment.h"
#include "harness/systems/kafka/spec/spec.h"
#include "reports/json_text.h"
#include "sim/process/child.h"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

ExitCode refuse_project(const std::string& message, const AppOptions& options) {
  fmt::print(stderr, "cannot test: {}\n", message);
  if (options.json)
    fmt::print("{}\n",
               reports::json_text(
                   {{"verdict", "cannot test"}, {"violated", false}, {"reason", message}}, 2));
  return ExitCode::usage;
}

/// Returns whether the option is on the command line, and not only in the project file.
bool is_typed(const std::string& option, const ProjectChoice& choice, const AppOptions& options) {
  return choice.is_given(option) && !options.places.contains(option);
}

ExitCode run_with_own_folder(const ProjectChoice& choice, AppOptions& options) {
  const bool has_typed_out = is_typed("--out", choice, options);
  options.is_out_own = options.is_out_own || has_typed_out;
  for (const auto& [option, is_fewer] : {std::pair("--faults", true),
                                         {"--skip-faults", true},
                                         {"--runs", true},
                                         {"--thorough", !options.thorough},
                                         {"--fatal-faults", !options.fatal_faults},
                                         {"--idempotent", !options.idempotent}})
    options.is_narrowed = options.is_narrowed || (is_fewer && is_typed(option, choice, options));
  // The shards of a Slurm array share their working directory.
  if (!options.shard.empty() && !has_typed_out)
    options.out += "-" + options.shard.substr(0, options.shard.find('/'));
  return test_app(options);
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

ExitCode execute_with_variables(const fs::path& folder, const harness::ProjectTest& test,
                                AppOptions& options) {
  // The scenario also has the variables for the passwords of servers.
  AppOptions of_test = options;
  if (!options.services.empty()) of_test.tested.command = test.command;
  const Result<harness::Scenario> scenario = fault_free_scenario(of_test);
  if (!scenario) return refuse_project(options.with_place(scenario.error().detail), options);

  harness::Variables variables = shell_variables();
  for (const harness::Program& program : spec_of(*scenario).programs) {
    for (const auto& [name, value] : program.passed_values)
      variables[options.services.empty() ? harness::variable_for_replay(name)
                                         : variable_for_replay(program, name)] = value.reveal();
  }
  std::vector<std::string> assignments;
  for (const auto& [name, value] : variables) assignments.push_back(name + "=" + value);

  const std::vector<char*> words = pointers_to(options.tested.command);
  if (::chdir(folder.c_str()) == 0)
    ::execvpe(words.front(), words.data(), pointers_to(assignments).data());
  return refuse_project("--exec: cannot start " + options.tested.command.front(), options);
}

/// Returns an empty text if the command line has variables of its own, which must not be printed.
std::string exec_prefix_for(const std::string& name, const ProjectChoice& choice,
                            const AppOptions& options) {
  if (choice.is_given("--env") || choice.is_given("--with") || choice.is_given("--login"))
    return {};
  return fmt::format("{} app{}{}{} --exec -- ", options.program,
                     choice.trusts_checkout ? " --trust-checkout" : "",
                     choice.file.empty() ? "" : " --file " + shell_quote(choice.file),
                     name.empty() ? "" : " --test " + name);
}

/// If a file has several tests, the names of their outputs end with the test's name. A path of the
/// command line stays as it is if only one test runs.
void keep_outputs_apart(const std::string& name, const ProjectChoice& choice, AppOptions& options) {
  const auto is_shared = [&](const std::string& option) {
    return choice.tests.size() != 1 || !is_typed(option, choice, options);
  };
  if (is_shared("--out"))
    options.out = (fs::path(options.out) / "").parent_path().string() + "-" + name;
  options.is_out_own = true;

  for (const auto& [option, path] :
       {std::pair("--save", &options.save), {"--junit", &options.ci.junit}}) {
    if (is_shared(option) && !path->empty() && !harness::is_stream(*path))
      path->insert(path->size() - fs::path(*path).extension().string().size(), "-" + name);
  }
}

ExitCode run_test_of_file(const harness::ProjectFile& file, const std::string& name,
                          const ProjectChoice& choice, AppOptions& options) {
  const Result<harness::ProjectTest> test = file.test(name, shell_variables());
  if (!test) return refuse_project(test.error().detail, options);

  // The paths of the command line begin at the folder in which it was typed.
  const bool changes_folder = !test->directory.empty();
  for (const auto& [option, path] : {std::pair("--out", &options.out),
                                     {"--save", &options.save},
                                     {"--junit", &options.ci.junit},
                                     {"--input", &options.tested.input}}) {
    if (changes_folder && choice.is_given(option)) *path = fs::absolute(*path);
  }
  if (changes_folder && options.program.find('/') != std::string::npos)
    options.program = fs::absolute(options.program).lexically_normal();
  const fs::path typed_in = fs::current_path();
  if (changes_folder && ::chdir(test->directory.c_str()) != 0)
    return refuse_project("there is no folder " + test->directory.string(), options);

  options.test_name = name;
  options.exec_prefix = exec_prefix_for(name, choice, options);
  if (const Result<> applied = choice.apply(*test); !applied)
    return refuse_project(applied.error().detail, options);
  if (options.tested.command.empty() && options.services.empty())
    return refuse_project(R"(the test has no command; add command = ["python3", "app.py"])",
                          options);

  if (choice.executes) return execute_with_variables(typed_in, *test, options);

  if (options.writes.empty())
    options.places.try_emplace("--writes", fmt::format("{}: `writes`", harness::project_file_name));
  if (changes_folder) options.out = fs::absolute(options.out);
  if (file.test_names().size() > 1) keep_outputs_apart(name, choice, options);
  return run_with_own_folder(choice, options);
}

/// A test changes the working directory and keeps its baselines, so each of several gets a process
/// of its own. With --json, `output` gets what it prints.
ExitCode in_child_process(const std::function<ExitCode()>& run, std::string* output) {
  const int captured = output != nullptr ? ::memfd_create("result", MFD_CLOEXEC) : -1;
  const auto run_captured = [&] {
    if (captured >= 0) ::dup2(captured, STDOUT_FILENO);
    return static_cast<int>(run());
  };
  const Result<pid_t> started = sim::process::start_child(run_captured, SIGTERM);
  if (!started) return ExitCode::internal;

  const pid_t child = *started;
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) ::kill(child, SIGINT);
  if (captured >= 0) {
    if (const auto text = harness::read_whole_input(fmt::format("/proc/self/fd/{}", captured)))
      *output = *text;
    ::close(captured);
  }
  return WIFEXITED(status) ? static_cast<ExitCode>(WEXITSTATUS(status)) : ExitCode::internal;
}

/// Returns the status of the first test that has found a failure, or else that of Ctrl-C, or else
/// the first other one.
ExitCode run_tests_of_file(const harness::ProjectFile& file, const std::vector<std::string>& names,
                           const ProjectChoice& choice, AppOptions& options) {
  using Json = nlohmann::ordered_json;
  const auto is_failure = [](ExitCode code) {
    return code == ExitCode::safety_violated || code == ExitCode::liveness_violated;
  };
  Json all{{"exit_code", 0},
           {"violated", false},
           {"warnings", Json::array()},
           {"tests", Json::object()}};
  std::FILE* for_people = options.json ? stderr : stdout;
  std::string summary;
  ExitCode worst = ExitCode::ok;
  const Interruption interruption;
  for (const std::string& name : names) {
    fmt::print(for_people, "test {}\n", name);
    std::string output;
    const ExitCode code =
        in_child_process([&] { return run_test_of_file(file, name, choice, options); },
                         options.json ? &output : nullptr);
    fmt::print(for_people, "\n");
    const char* passed =
        file.accepted_in(name).empty() ? "passed" : "passed, and accepts known failures";
    summary += fmt::format(
        "test {}: {}\n", name,
        code == ExitCode::ok ? passed : fmt::format("status {}", static_cast<int>(code)));
    const bool is_decisive = is_failure(code) || code == ExitCode::interrupted;
    if (worst == ExitCode::ok || (is_decisive && !is_failure(worst))) worst = code;

    const Json result = Json::parse(output, nullptr, false);
    all["tests"][name] = result.is_object() ? result : Json::object();
    for (const Json& warning : all["tests"][name].value("warnings", Json::array()))
      all["warnings"].push_back(warning);
    if (all["tests"][name].value("violated", false) && all["violated"] == false)
      all.update(Json{{"violated", true}, {"failure", result.value("failure", Json::object())}});
    if (code == ExitCode::interrupted || interruption.requested()) break;
  }
  if (interruption.requested() && !is_failure(worst)) worst = ExitCode::interrupted;

  fmt::print(for_people, "{}", summary);
  all["exit_code"] = static_cast<int>(worst);
  if (options.json) fmt::print("{}\n", reports::json_text(all, 2));
  return worst;
}

}  // namespace

const harness::Variables& shell_variables() {
  static const harness::Variables variables = [] {
    harness::Variables all;
    for (char** entry = environ; *entry != nullptr; ++entry) {
      const std::string text = *entry;
      all.emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
    }
    return all;
  }();
  return variables;
}

ExitCode test_project(const ProjectChoice& choice, AppOptions& options) {
  const bool has_command = !options.tested.command.empty();
  const bool names_file = !choice.file.empty() || !choice.tests.empty() || choice.executes;
  const bool is_whole_test =
      has_command && (choice.is_given("--reads") || choice.is_given("--writes"));
  const std::optional<fs::path> path = choice.file.empty() ? find_project_file() : choice.file;
  if (!names_file && (is_whole_test || (has_command && !path)))
    return run_with_own_folder(choice, options);
  if (!path)
    return refuse_project(fmt::format("there is no {} here, and COMMAND is required without one. "
                                      "`{} init -- COMMAND` writes it",
                                      harness::project_file_name, options.program),
                          options);

  if (choice.file.empty()) {
    if (const Result<> owned = check_owner(*path, choice.trusts_checkout); !owned)
      return refuse_project(owned.error().detail, options);
    // The file has not been applied yet, so `real_time` is still that of the command line.
    options.allows_real_time = options.tested.real_time || choice.executes;
  }
  fmt::print(stderr, "Using {}\n", fs::absolute(*path).lexically_normal().string());

  const Result<std::string> text = harness::read_whole_input(*path);
  const Result<harness::ProjectFile> file =
      text ? harness::ProjectFile::parse(*path, *text, choice.options) : text.error();
  if (!file) return refuse_project(file.error().detail, options);

  const std::vector<std::string> known = file->test_names();
  const std::vector<std::string> names = choice.tests.empty() ? known : choice.tests;
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) == 0)
      return refuse_project(file->test(name, {}).error().detail, options);
  }
  if (choice.executes && (names.size() > 1 || !has_command))
    return refuse_project("--exec needs a command after --, and one --test", options);
  return names.size() == 1 ? run_test_of_file(*file, names.front(), choice, options)
                           : run_tests_of_file(*file, names, choice, options);
}

}  // namespace faultline::cli
