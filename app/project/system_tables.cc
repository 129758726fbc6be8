#include "app/project/system_tables.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "base/shell_quote.h"

namespace faultline::harness {
namespace {

constexpr std::int64_t parallel_drivers = 3;
constexpr std::int64_t runs_of_driver = 3;

void read_clients(const Source& source, std::vector<ClientCommand>& clients) {
  if (source.node.kind == Node::Kind::text)
    return clients.push_back({{"sh", "-c", source.node.text}});
  if (source.node.kind == Node::Kind::table) return read_value(source, clients.emplace_back());
  if (!has_tables(source.node)) return read_value(source, clients.emplace_back().command);
  read_value(source, clients);
}

void read_checks(const Source& source, std::vector<Check>& checks) {
  if (source.node.kind != Node::Kind::table)
    return source.expected(R"(a table [check] with lines such as "NAME" = "SERVER:QUERY")");
  for (const Node::Entry& entry : source.node.entries) {
    Check& check = checks.emplace_back(entry.key);
    if (entry.value.kind == Node::Kind::table) {
      read_value(source.below(entry.key, entry.value), check);
    } else {
      read_value(source.below(entry.key, entry.value), check.query);
    }
  }
}

Node keys_of_program(Node service) {
  std::erase_if(service.entries, [](const Node::Entry& one) { return one.key == "env_file"; });
  return service;
}

void check_services(const Source& source) {
  if (source.node.kind != Node::Kind::table)
    return source.expected("tables such as [service.orders]");
  for (const Node::Entry& entry : source.node.entries) {
    Program service;
    if (const Node* files = entry.value.find("env_file"); files != nullptr && has_tables(*files))
      source.below(entry.key, *files).expected("the names of files");
    read_value(source.below(entry.key, keys_of_program(entry.value)), service);
    if (service.system != SystemKeys() || service.real_time)
      source.below(entry.key, entry.value)
          .complain(
              "`prepare`, `client`, `check` and `real_time` belong to the whole test; move them "
              "above the first table");
  }
}

/// Returns false if the name has no prefix of a test command.
bool add_test_command(const std::filesystem::path& file, SystemKeys& keys) {
  const std::string name = file.filename();
  const IoChannel command("sh:" + shell_quote(file.string()));
  ClientCommand driver{.command = {file}, .runs = runs_of_driver, .by_status = true};
  if (name.starts_with("first_")) {
    keys.prepare.push_back(command.text);
  } else if (name.starts_with("parallel_driver_")) {
    keys.clients.emplace_back(driver).count = parallel_drivers;
  } else if (name.starts_with("serial_driver_")) {
    keys.clients.emplace_back(driver).alone = true;
  } else if (name.starts_with("singleton_driver_")) {
    keys.clients.push_back({.command = {file}, .alone = true, .once = true, .by_status = true});
  } else if (name.starts_with("anytime_") || name.starts_with("eventually_") ||
             name.starts_with("finally_")) {
    keys.checks.push_back(
        {name, command, name.starts_with("anytime_"), true, name.starts_with("finally_")});
  } else {
    return false;
  }
  return true;
}

}  // namespace

Program ServiceTable::over(Program shared) const {
  const std::filesystem::path folder = std::exchange(shared.directory, {});
  // The service's own value replaces a secret one of the whole test.
  if (const Node* own = keys.find("environment")) {
    for (const Node::Entry& variable : own->entries) {
      std::erase(shared.pass_environment, variable.key);
      shared.passed_values.erase(variable.key);
    }
  }

  Program service = shared;
  Problems problems;
  read_value(Source{problems, keys_of_program(keys), ""}, service);
  service.name = name;
  if (!service.stated_role) service.stated_role = Role::client;
  if (!service.directory.empty()) service.test_directory = folder;
  service.directory = service.directory.empty() ? folder : folder / service.directory;
  for (const auto& [variable, value] : secrets) {
    service.environment.erase(variable);
    service.passed_values[variable] = value;
    shared.pass_environment.push_back(variable);
  }
  for (const std::string& variable : shared.pass_environment) {
    if (std::ranges::count(service.pass_environment, variable) == 0)
      service.pass_environment.push_back(variable);
  }
  return service;
}

void read_system_entry(const Node::Entry& entry, SystemKeys& keys, std::vector<Problem>& problems) {
  Problems found;
  const Source source{found, entry.value, entry.key};
  if (entry.key == "client") read_clients(source, keys.clients);
  if (entry.key == "check") read_checks(source, keys.checks);
  if (entry.key == "service") check_services(source);
  std::ranges::move(std::move(found).take(), std::back_inserter(problems));
}

Result<> add_test_commands(const std::filesystem::path& folder, SystemKeys& keys) {
  const auto refusal = [&](const std::string& why) {
    return Error(Errc::invalid_argument,
                 fmt::format("--test-commands: {} {}", folder.string(), why));
  };
  std::error_code error;
  std::set<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error))
    files.insert(entry.path());
  if (error) return refusal("cannot be read: " + error.message());

  SystemKeys found;
  for (const std::filesystem::path& file : files) {
    if (add_test_command(file, found) && ::access(file.c_str(), X_OK) != 0)
      return refusal("has a command that is not executable; run chmod +x " +
                     shell_quote(file.string()));
  }
  if (found == SystemKeys())
    return refusal(
        "has no test command, such as parallel_driver_buy.py; name the folder of one template");
  if (found.prepare.size() > 1 ||
      (found.clients.size() > 1 && std::ranges::any_of(found.clients, &ClientCommand::once)))
    return refusal(
        "has commands that exclude each other: several first_, or a singleton_driver_ and another "
        "driver. Give each a folder and a [test.NAME]");

  std::ranges::move(found.prepare, std::back_inserter(keys.prepare));
  std::ranges::move(found.clients, std::back_inserter(keys.clients));
  std::ranges::move(found.checks, std::back_inserter(keys.checks));
  return {};
}

}  // namespace faultline::harness
