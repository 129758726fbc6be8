#include "harness/programs/presets.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/text.h"
#include "harness/programs/url.h"
#include "harness/scenario/toml_parser.h"

namespace faultline::harness {
namespace {

constinit std::span<const ScenarioFile> preset_files;

struct ProgramsFile {
  std::vector<Program> programs;
  // Only a preset has these: its other names, the schemes of its URLs with TLS, and the error if
  // it has to be named by NAME=URL, and is not.
  std::vector<std::string> aliases;
  std::vector<std::string> tls_schemes;
  std::string without_name;
};

Result<ProgramsFile> read_programs_file(std::string_view text, std::string_view file,
                                        bool is_preset) {
  const ParsedToml parsed = parse_toml(text);
  if (!parsed.problems.empty())
    return Error(Errc::invalid_argument, to_string(parsed.problems.front(), file));

  ProgramsFile read;
  Fields fields;
  fields.add("program", read.programs, required);
  if (is_preset) fields.add("aliases", read.aliases);
  if (is_preset) fields.add("tls_schemes", read.tls_schemes);
  if (is_preset) fields.add("without_name", read.without_name);

  Problems problems;
  fields.read({problems, parsed.root, ""});
  const std::vector<Problem> found = std::move(problems).take();
  if (!found.empty()) return Error(Errc::invalid_argument, to_string(found.front(), file));
  return read;
}

Result<Program> preset_named(std::string_view name, bool has_own_name) {
  if (preset_files.empty())
    return Error(Errc::invalid_argument,
                 "the built-in servers are a part of `app`. " + std::string(how_to_get_app));

  std::vector<std::string_view> known;
  for (const ScenarioFile& file : preset_files) {
    const ProgramsFile preset = TRY(read_programs_file(file.text, file.path, true));
    if (file.path == name || std::ranges::count(preset.aliases, name) > 0) {
      if (has_own_name || preset.without_name.empty()) return preset.programs.front();
      return Error(Errc::invalid_argument, preset.without_name);
    }
    if (std::ranges::count(preset.tls_schemes, name) > 0)
      return Error(Errc::invalid_argument,
                   "Faultline cannot read a queue's protocol inside TLS. Give the program a URL "
                   "with " +
                       preset.programs.front().protocol + "://");
    known.push_back(file.path);
  }
  return Error(Errc::invalid_argument, unknown_word("server", name, known));
}

/// For example, the mock server at "api.payments.example" is named "api-payments-example", and the
/// mock server at "localhost:8080" is named "localhost-8080".
std::string name_of_mock_server(const Endpoint& address) {
  std::string name = in_lower_case(address.host == "localhost" ? to_string(address) : address.host);
  std::ranges::replace_if(
      name, [](char letter) { return letter == '.' || letter == ':' || letter == '_'; }, '-');
  return name;
}

Result<Program> preset_at(std::string_view word, bool has_own_name) {
  std::optional<Url> url = parse_url(std::string(word));
  // The URL is not quoted, because it may have a password.
  if (const std::size_t end = word.find("://"); !url && end != std::string_view::npos)
    return Error(Errc::invalid_argument, "expected " + std::string(word.substr(0, end)) +
                                             "://[USER:PASSWORD@]HOST[:PORT][/DATABASE]");
  Program program = TRY(preset_named(url ? url->scheme : word, has_own_name));
  const bool is_mock_server = program.is_mock_server();
  if (!url && is_mock_server)
    return Error(Errc::invalid_argument,
                 "name the mock server by its URL, such as http://payments:8080");
  if (!url) return program;

  if (url->address.port == 0) url->address.port = static_cast<std::uint16_t>(program.ready.port);
  program.addresses.insert(program.addresses.begin(), to_string(url->address));
  if (is_mock_server) program.name = name_of_mock_server(url->address);

  const std::string database = percent_decoded(url->target.substr(1, url->target.find('?') - 1));
  // No variable can hold a zero byte, and a line break would end a statement.
  const auto is_control = [](unsigned char letter) { return letter < ' '; };
  if (!is_mock_server &&
      std::ranges::any_of(url->user + url->password.reveal() + database, is_control))
    return Error(Errc::invalid_argument,
                 "the user, password or database in the URL of " + program.name +
                     " has a control character. Write a '%' that begins no escape as %25");

  const std::string options =
      url->target.substr(std::min(url->target.find('?'), url->target.size()));
  for (const auto& [name, value] : {std::pair("user", url->user),
                                    {"password", url->password.reveal()},
                                    {"database", database},
                                    {"options", options}}) {
    // Celery's URLs end with two slashes for RabbitMQ's default virtual host.
    if (!value.empty() && value != "/" && program.parameters.contains(name))
      program.parameters[name] = {value};
  }

  // The option replicaSet=NAME sets the parameter replica_set.
  for (auto& [name, value] : program.parameters) {
    std::string option = name;
    if (std::erase(option, '_') > 0)
      RE2::PartialMatch(options, "(?i)[?&]" + option + R"(=([\w-]+))", &value.text);
  }
  return program;
}

}  // namespace

void set_presets(std::span<const ScenarioFile> files) noexcept { preset_files = files; }

Result<Program> preset_for(std::string_view word) {
  const std::size_t equals = word.find('=');
  if (equals >= word.find(':')) return preset_at(word, false);

  Program named = TRY(preset_at(word.substr(equals + 1), true));
  named.name = word.substr(0, equals);
  return named;
}

Result<std::vector<Program>> read_programs(std::string_view text, std::string_view file) {
  return TRY(read_programs_file(text, file, false)).programs;
}

}  // namespace faultline::harness
