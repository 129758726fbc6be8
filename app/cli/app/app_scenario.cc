#include "app/cli/app/app_scenario.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <ranges>

#include "app/cli/app/services.h"
#include "app/system.h"
#include "base/text.h"
#include "broker/metadata/topic_name.h"
#include "harness/campaign/files.h"
#include "harness/campaign/secret_mask.h"
#include "harness/programs/passed_environment.h"
#include "harness/programs/presets.h"
#include "harness/programs/url.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::cli {
namespace {

Result<std::vector<harness::Warning>> chosen_warnings(const std::vector<std::string>& names) {
  std::vector<std::string_view> known;
  for (const auto& [warning, name] : names_of(harness::Warning{})) known.push_back(name);

  std::vector<harness::Warning> warnings;
  for (const std::string& name : names) {
    const std::optional<harness::Warning> warning = harness::named<harness::Warning>(name);
    if (!warning)
      return Error(Errc::invalid_argument,
                   "--fail-on: " + harness::unknown_word("warning", name, known));
    warnings.push_back(*warning);
  }
  return warnings;
}

Result<> pass_variable(const std::string& argument, harness::Program& program) {
  const std::size_t equals = argument.find('=');
  const std::string name = argument.substr(0, equals);
  if (name.empty())
    return Error(Errc::invalid_argument,
                 "--env: expected NAME=VALUE, or the name of a variable that is set");

  if (std::ranges::count(program.pass_environment, name) == 0)
    program.pass_environment.push_back(name);
  if (equals != std::string::npos)
    program.passed_values[name] = Secret(argument.substr(equals + 1));
  return {};
}

/// Another application gets a variable of the tested one only if it asks for it.
void share_values(const harness::Program& tested, harness::Program& other) {
  for (const auto& [name, value] : tested.passed_values) {
    const bool is_wanted = std::ranges::count(other.pass_environment, name) > 0 ||
                           (other.login && name == harness::login_variable);
    if (is_wanted) other.passed_values[name] = value;
  }
}

Result<> check_real_time(const AppOptions& options, const std::string& option,
                         const harness::Program& program) {
  if (!program.real_time || options.allows_real_time || !options.places.contains(option)) return {};
  return Error(Errc::invalid_argument,
               option +
                   ": real_time = true switches the isolation off, which a project file may "
                   "not do unless you name it. If you trust it, add --real-time");
}

/// Splits each argument at its commas. An item with a colon, such as "postgres:select a, b",
/// extends to the end of the argument, because its commas belong to the statement.
harness::Channels channels_in(const std::vector<std::string>& arguments) {
  harness::Channels channels;
  for (std::string_view rest : arguments) {
    while (!rest.empty()) {
      const std::size_t end = rest.find(',') < rest.find(':') ? rest.find(',') : rest.size();
      if (end > 0) channels.emplace_back(std::string(rest.substr(0, end)));
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
  }
  return channels;
}

Result<harness::Program> tested_program(const AppOptions& options) {
  harness::Program program = options.tested;
  TRY(check_real_time(options, "--real-time", program));
  program.reads = channels_in(options.reads);
  program.writes = channels_in(options.writes);
  program.dead_letter = channels_in(options.dead_letter);
  if (program.role() != harness::Role::client) program.stated_role = harness::Role::client;
  program.directory = std::filesystem::current_path().string();
  program.guarantee = *harness::named<checkers::Guarantee>(options.guarantee);
  program.fail_on = TRY(chosen_warnings(options.fail_on));
  if (options.input_time_ns) program.input_time = Duration(*options.input_time_ns);
  if (options.settle_ns) program.settle = Duration(*options.settle_ns);

  if (!options.test_commands.empty()) TRY(add_test_commands(options.test_commands, program.system));

  const auto is_https = [](const std::string& server) { return server.starts_with("https:"); };
  if (!program.tls_ca.empty() || std::ranges::any_of(options.with, is_https)) program.tls = true;

  std::vector<std::string> variables = options.environment;
  program.login = !options.login.empty();
  if (program.login && options.login.find(':') == std::string::npos)
    return Error(Errc::invalid_argument, "--login: expected USER:PASSWORD");
  if (program.login) variables.push_back(harness::login_variable + ("=" + options.login));
  for (const std::string& variable : variables) TRY(pass_variable(variable, program));
  return program;
}

/// Moves the password of a server's URL into a variable that is passed to `tested`. So it is
/// masked, and no report stores it.
void hide_password(std::string_view word, harness::Program& server, harness::Program& tested) {
  if (word.find('=') < word.find(':')) word.remove_prefix(word.find('=') + 1);
  std::optional<harness::Url> url = harness::parse_url(std::string(word));
  if (!url) return;
  // JDBC has it among the options. The databases take any password.
  static const RE2 option("([?&]password=)([^&]*)");
  if (server.parameters.contains("options")) {
    std::string& options = server.parameters["options"].text;
    if (std::string escaped; RE2::PartialMatch(options, option, nullptr, &escaped))
      url->password = Secret(harness::percent_decoded(escaped));
    RE2::Replace(&options, option, "\\1any");
  }

  if (url->password.empty()) return;
  // Such a password is in the report anyway, and to mask it would garble the logs.
  const std::string& password = url->password.reveal();
  const bool is_public = password == url->user || password == server.name;
  const bool is_checked = server.parameters.contains("password");
  if (is_public || (!is_checked && password.size() < harness::long_secret_length)) return;

  std::string variable = "FAULTLINE_" + server.name + "_PASSWORD";
  for (char& letter : variable)
    letter = letter == '-' ? '_' : static_cast<char>(std::toupper(letter));
  tested.passed_values[variable] = url->password;
  tested.pass_environment.push_back(variable);
  if (is_checked) server.parameters["password"] = {"$" + variable};
}

/// Splits a list of servers at its commas, except for those inside a login. A password from a
/// variable is not escaped, and an error about its second half would print it.
std::vector<std::string_view> servers_in(std::string_view list) {
  std::vector<std::string_view> servers;
  std::optional<std::size_t> last_url;
  for (const std::string_view item : list_items(list)) {
    const bool is_url = item.find("://") != std::string_view::npos;
    if (is_url) last_url = servers.size();
    if (is_url || !last_url || item.find('@') == std::string_view::npos) {
      servers.push_back(item);
      continue;
    }
    servers.resize(*last_url + 1);
    servers.back() = {servers.back().begin(), item.end()};
  }
  return servers;
}

/// Returns the programs for one --with argument, which is a TOML file or a list of presets and
/// URLs.
Result<std::vector<harness::Program>> programs_named(const std::string& argument,
                                                     harness::Program& tested) {
  std::vector<harness::Program> programs;
  if (!argument.ends_with(".toml")) {
    for (const std::string_view word : servers_in(argument)) {
      // The brokers are no program. With an address, a test keeps them beside a queue server.
      if (word == "kafka") {
        tested.broker_addresses.emplace_back("kafka:9092");
      } else {
        hide_password(word, programs.emplace_back(TRY(harness::preset_for(word))), tested);
      }
    }
    return programs;
  }

  programs = TRY(harness::read_programs(TRY(harness::read_whole_input(argument)), argument));
  for (harness::Program& program : programs) {
    if (program.built_in.empty())
      program.directory = std::filesystem::current_path() / program.directory;
  }
  return programs;
}

/// A further URL of a server only adds an address.
Result<> add_or_merge(const harness::Program& program, const std::string& argument,
                      std::vector<harness::Program>& programs) {
  const auto earlier = std::ranges::find(programs, program.name, &harness::Program::name);
  if (earlier == programs.end() || earlier == programs.begin() || argument.ends_with(".toml") ||
      earlier->protocol != program.protocol || program.addresses.empty()) {
    programs.push_back(program);
    return {};
  }

  const Result<harness::Program> usual = harness::preset_for(program.protocol);
  if (usual && program.parameters != usual->parameters && program.parameters != earlier->parameters)
    return Error(Errc::invalid_argument,
                 fmt::format("--with: two URLs of '{}' have different logins or databases. For a "
                             "second server, write NAME=URL",
                             program.name));
  // Another server of this kind may have the stated address among its default ones.
  for (harness::Program& other : programs) {
    std::vector<std::string>& own = other.addresses;
    if (!own.empty())
      own.erase(std::remove(own.begin() + 1, own.end(), program.addresses.front()), own.end());
  }
  earlier->addresses.push_back(program.addresses.front());
  return {};
}

Result<> add_other_programs(const AppOptions& options, std::vector<harness::Program>& programs) {
  for (const std::string& argument : options.with) {
    const Result<std::vector<harness::Program>> named = programs_named(argument, programs.front());
    if (!named) return Error(Errc::invalid_argument, "--with: " + named.error().detail);
    for (const harness::Program& program : *named) {
      TRY(check_real_time(options, "--with", program));
      TRY(add_or_merge(program, argument, programs));
    }
  }
  for (harness::Program& other : programs | std::views::drop(1))
    share_values(programs.front(), other);

  bool has_mock_server = false;
  for (harness::Program& program : programs) {
    if (!program.is_mock_server()) continue;
    has_mock_server = true;
    program.responses.insert(program.responses.begin(), options.responses.begin(),
                             options.responses.end());
  }
  if (has_mock_server || options.responses.empty()) return {};
  return Error(Errc::invalid_argument,
               "--respond: there is no mock server; add --with http://HOST:PORT");
}

Result<> add_topics(const AppOptions& options, harness::KafkaSpec& spec) {
  std::vector<std::string> names;
  for (const harness::Program& program : spec.programs) {
    for (const harness::Channels& channels : {program.reads, program.outputs()}) {
      for (const harness::IoChannel& channel : channels) {
        if (channel.is_topic()) names.push_back(channel.item);
      }
    }
  }
  names.insert(names.end(), options.topics.begin(), options.topics.end());

  for (const std::string& name : names) {
    if (std::ranges::count(spec.topics, name, &harness::Topic::name) > 0) continue;
    if (const auto legal = metadata::check_topic_name(name); !legal)
      return Error(Errc::invalid_argument, "'" + name + "': " + legal.error().message);
    spec.topics.push_back(
        {.name = name, .partitions = {options.partitions, options.partitions}, .config = {}});
  }
  return {};
}

/// A program without queues may use topics that the test does not name, so it keeps its brokers.
void fit_to_queues(harness::Scenario& scenario) {
  harness::KafkaSpec& spec = spec_of(scenario);
  bool has_any_queue = false;
  for (harness::Program& server : spec.programs) {
    if (!has_queues(scenario, server)) continue;
    has_any_queue = true;
    const auto [name, value] = kind_of(server).queue_parameter;
    if (server.parameters.contains(std::string(name)))
      server.parameters[std::string(name)] = {std::string(value)};
  }

  const auto wants_brokers = [](const harness::Program& one) {
    return !one.broker_addresses.empty() || one.login;
  };
  if (!has_any_queue || !spec.topics.empty() || std::ranges::any_of(spec.programs, wants_brokers))
    return;
  spec.cluster = {};
  spec.cluster.brokers = {0, 0};
}

/// Returns the command-line option that supplied the scenario value at `path`.
std::string option_at(const std::string& path, const std::vector<harness::Program>& programs,
                      const AppOptions& options) {
  std::string key = path.substr(path.find('.') + 1);
  if (key == "responses") return "--respond";
  for (std::size_t index = 0; index < programs.size(); ++index) {
    if (!path.starts_with(harness::item_path("program", index))) continue;
    const auto table =
        std::ranges::find(options.services, programs[index].name, &harness::ServiceTable::name);
    if (table != options.services.end() &&
        (index > 0 || key == "command" || key == "name" || table->keys.find(key) != nullptr))
      return table->place + "." + key;
    if (index > 0) return "--with " + programs[index].name + ": " + key;
  }

  if (key == "count") return "--instances";
  if (key == "broker_addresses") return "--broker-address";
  std::ranges::replace(key, '_', '-');
  return "--" + key;
}

}  // namespace

Result<harness::Scenario> fault_free_scenario(const AppOptions& options) {
  harness::Scenario scenario(harness::application_system());
  scenario.name = "app";
  harness::KafkaSpec& spec = spec_of(scenario);
  spec.cluster.brokers = {3, 3};
  spec.cluster.config = {{"default.replication.factor", {"3"}},
                         {"min.insync.replicas", {"2"}},
                         {"num.partitions", {std::to_string(options.partitions)}}};
  spec.like = *harness::named<harness::Like>(options.like);
  // With a longer delay, all input would arrive before the program has joined its group, and the
  // program would read everything at once.
  if (is_like_kafka(scenario)) spec.cluster.config["group.initial.rebalance.delay.ms"] = {"100"};

  spec.programs.push_back(TRY(tested_program(options)));
  TRY(add_other_programs(options, spec.programs));
  TRY(add_services(options, spec.programs));
  TRY(add_topics(options, spec));
  fit_to_queues(scenario);

  const std::vector<harness::Problem> problems = harness::problems_of(scenario);
  if (problems.empty()) return scenario;
  return Error(Errc::invalid_argument, option_at(problems.front().path, spec.programs, options) +
                                           ": " + problems.front().message);
}

}  // namespace faultline::cli
