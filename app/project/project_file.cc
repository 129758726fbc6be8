#include "app/project/project_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/project/accept_tables.h"
#include "app/records/json.h"
#include "harness/campaign/files.h"
#include "harness/scenario/problems.h"
#include "harness/scenario/toml_parser.h"

namespace faultline::harness {
namespace {

using OptionType = ProjectOption::Type;

struct KeyOfFile {
  std::string key;
  ProjectOption option;
};

/// Returns the keys of the options, and those that only the file has.
std::vector<KeyOfFile> keys_of_file(std::span<const ProjectOption> options) {
  std::vector<KeyOfFile> keys{
      {"command", {"", OptionType::list, "The program and its arguments"}},
      {"directory",
       {"", OptionType::text, "The folder in which the test runs, from that of this file"}},
      {"env_file",
       {"", OptionType::list,
        "Files whose variables the application gets. Reports never store the values"}},
      {"dotenv",
       {"", OptionType::list, "Files with the values for ${NAME} in this file; default: .env"}}};
  for (const ProjectOption& option : options) keys.push_back({project_key_of(option.name), option});
  return keys;
}

std::vector<std::string> values_in(const Node& node) {
  if (node.kind != Node::Kind::array) return {plain_text(node)};
  std::vector<std::string> values;
  for (const Node& item : node.items) values.push_back(item.text);
  return values;
}

/// Returns what was expected, or an empty text if the value fits.
std::string_view misfit_of(const Node& value, const KeyOfFile& key) {
  const auto is_text = [](const Node& one) { return one.kind == Node::Kind::text; };
  const bool is_list = value.kind == Node::Kind::array && std::ranges::all_of(value.items, is_text);
  if (key.key == "command")
    return is_list ? "" : R"(a list of words, such as ["python3", "app.py"])";
  switch (key.option.type) {
    case OptionType::flag: return value.kind == Node::Kind::boolean ? "" : "true or false";
    case OptionType::integer: return value.kind == Node::Kind::integer ? "" : "a number";
    case OptionType::text: return is_text(value) ? "" : "a text in quotes";
    case OptionType::list: return is_list || is_text(value) ? "" : "a list of texts";
  }
  return {};
}

void check_project_entry(const Node::Entry& entry, std::span<const KeyOfFile> keys,
                         std::vector<Problem>& problems) {
  const Node& value = entry.value;
  if (SystemKeys unused; std::ranges::count(system_table_keys, entry.key) > 0)
    return read_system_entry(entry, unused, problems);
  if (entry.key == "accept") return static_cast<void>(read_accept_tables(value, "", problems));
  if (entry.key == "environment") {
    const auto is_plain = [](const Node::Entry& one) {
      return one.value.kind != Node::Kind::table && one.value.kind != Node::Kind::array;
    };
    if (value.kind != Node::Kind::table || !std::ranges::all_of(value.entries, is_plain))
      problems.push_back(
          {entry.at, entry.key, R"(expected NAME = "VALUE"; put a name with dots in quotes)"});
    return;
  }

  if (const auto key = std::ranges::find(keys, entry.key, &KeyOfFile::key); key != keys.end()) {
    if (const std::string_view expected = misfit_of(value, *key); !expected.empty())
      problems.push_back({value.at, entry.key,
                          fmt::format("expected {}, got {}", expected, to_string(value.kind))});
    return;
  }

  // A key may have the name of its option, which is no near miss.
  std::string option = "--" + entry.key;
  std::ranges::replace(option, '_', '-');
  std::vector<std::string_view> known{"environment", "test",  "service",
                                      "client",      "check", "accept"};
  std::string message;
  for (const KeyOfFile& key : keys) {
    known.push_back(key.key);
    if (key.option.name == option)
      message = fmt::format("unknown key '{}'; did you mean '{}'?", entry.key,
                            option == "--env" ? "environment" : key.key);
  }
  if (entry.key == "test") message = "a test cannot have tests";
  problems.push_back(
      {entry.at, "", message.empty() ? unknown_word("key", entry.key, known) : message});
}

JsonValue schema_of_key(const KeyOfFile& key) {
  JsonValue schema{{"description", key.option.help}};
  if (key.option.type == OptionType::flag) schema["type"] = "boolean";
  if (key.option.type == OptionType::integer) schema["type"] = "integer";
  if (key.option.type == OptionType::text) schema["type"] = "string";
  if (key.option.type == OptionType::list) {
    schema["type"] =
        key.key == "command" ? JsonValue("array") : JsonValue::array({"array", "string"});
    schema["items"] = {{"type", "string"}};
  }
  if (!key.option.choices.empty())
    (key.option.type == OptionType::list ? schema["items"] : schema)["enum"] = key.option.choices;
  return schema;
}

std::map<std::string, Secret> as_secrets(const Variables& variables) {
  std::map<std::string, Secret> secrets;
  for (const auto& [name, value] : variables) secrets.emplace(name, Secret(value));
  return secrets;
}

}  // namespace

std::string project_key_of(const std::string& option) {
  if (option == "--instances") return "count";
  if (option == "--broker-address") return "broker_addresses";
  if (option == "--respond") return "responses";
  if (option == "--topic") return "topics";
  if (option == "--env") return "pass_environment";

  std::string key = option.substr(2);
  std::ranges::replace(key, '-', '_');
  return key;
}

Result<ProjectFile> ProjectFile::parse(const std::filesystem::path& path, std::string_view text,
                                       std::span<const ProjectOption> options) {
  auto [root, problems] = parse_toml(text);
  const std::vector<KeyOfFile> keys = keys_of_file(options);
  static const RE2 test_name(R"(\w[\w.-]*)");
  for (const Node::Entry& entry : root.entries) {
    if (entry.key != "test") check_project_entry(entry, keys, problems);
    if (entry.key != "test") continue;

    if (entry.value.kind != Node::Kind::table)
      problems.push_back({entry.at, "test", "expected tables such as [test.billing]"});
    for (const Node::Entry& test : entry.value.entries) {
      if (test.value.kind != Node::Kind::table || !RE2::FullMatch(test.key, test_name))
        problems.push_back(
            {test.at, "test", "expected [test.NAME], with letters, digits, - and _ in the name"});
      for (const Node::Entry& own : test.value.entries) check_project_entry(own, keys, problems);
    }
  }

  std::multimap<Position, std::string> messages;
  for (const Problem& problem : problems)
    messages.emplace(problem.at, to_string(problem, path.string()));
  std::string all;
  for (const auto& [at, message] : messages) all += (all.empty() ? "" : "\n") + message;
  if (!all.empty()) return Error(Errc::invalid_argument, all);

  ProjectFile file;
  file.path_ = path;
  file.root_ = std::move(root);
  file.options_.assign(options.begin(), options.end());
  return file;
}

std::vector<std::string> ProjectFile::test_names() const {
  const Node* tests = root_.find("test");
  if (tests == nullptr || tests->entries.empty()) return {""};

  std::vector<Node::Entry> entries = tests->entries;
  std::ranges::sort(entries, {}, &Node::Entry::at);
  std::vector<std::string> names;
  for (const Node::Entry& entry : entries) names.push_back(entry.key);
  return names;
}

std::string ProjectFile::place_of(const Node::Entry& entry) const {
  return fmt::format("{}:{}:{}: {}", path_.string(), entry.at.line, entry.at.column, entry.key);
}

Result<Variables> ProjectFile::read_env_files(const Node::Entry* entry,
                                              const Variables& known) const {
  Variables all;
  for (const std::string& name :
       entry != nullptr ? values_in(entry->value) : std::vector<std::string>()) {
    const std::string path = path_.parent_path() / name;
    const Result<std::string> text = read_whole_input(path);
    if (!text) return Error(Errc::invalid_argument, place_of(*entry) + ": " + text.error().detail);

    Variables visible = known;
    visible.insert(all.begin(), all.end());
    for (auto& [variable, value] : TRY(parse_env_file(path, *text, visible))) all[variable] = value;
  }
  return all;
}

Result<std::vector<ServiceTable>> ProjectFile::services_in(Node tables, const Variables& known,
                                                           const Interpolate& filled) const {
  std::ranges::sort(tables.entries, {}, &Node::Entry::at);
  std::vector<ServiceTable> services;
  for (const Node::Entry& table : tables.entries) {
    ServiceTable& service = services.emplace_back(table.key, table.value, place_of(table));
    for (const Node::Entry& entry : table.value.entries) {
      if (entry.key == "env_file") service.secrets = as_secrets(TRY(read_env_files(&entry, known)));
    }
    Node* variables = service.keys.find("environment");
    if (variables == nullptr) continue;
    for (Node::Entry& variable : variables->entries) {
      service.secrets.erase(variable.key);
      std::string& text = variable.value.text;
      const std::string value = TRY(filled(variable, text));
      if (has_variable(text)) {
        service.secrets[variable.key] = Secret(value);
      } else {
        text = value;
      }
    }
  }
  return services;
}

std::vector<AcceptedFailure> ProjectFile::accepted_in(const std::string& name) const {
  const Node* own = name.empty() ? nullptr : root_.find("test")->find(name)->find("accept");
  std::vector<AcceptedFailure> all;
  std::vector<Problem> none;
  for (const Node* tables : {root_.find("accept"), own}) {
    if (tables != nullptr)
      std::ranges::move(read_accept_tables(*tables, path_.filename(), none),
                        std::back_inserter(all));
  }
  return all;
}

Result<ProjectTest> ProjectFile::test(const std::string& name, const Variables& shell) const {
  const std::vector<std::string> names = test_names();
  if (std::ranges::count(names, name) == 0)
    return Error(Errc::invalid_argument,
                 fmt::format("{}: {}", path_.string(),
                             names.front().empty()
                                 ? "the file has no [test.NAME]"
                                 : unknown_word("test", name, {names.begin(), names.end()})));

  // The keys of a test replace those at the top of the file, but the variables add up.
  std::map<std::string, const Node::Entry*> entries;
  std::map<std::string, const Node::Entry*> variables;
  for (const Node* table : {&root_, name.empty() ? &root_ : root_.find("test")->find(name)}) {
    for (const Node::Entry& entry : table->entries) {
      entries[entry.key] = &entry;
      if (entry.key != "environment") continue;
      for (const Node::Entry& variable : entry.value.entries) variables[variable.key] = &variable;
    }
  }

  const Node::Entry usual{
      "dotenv", {.kind = Node::Kind::text, .at = {}, .text = ".env", .items = {}, .entries = {}}};
  std::error_code ignored;
  if (std::filesystem::is_regular_file(path_.parent_path() / ".env", ignored))
    entries.try_emplace("dotenv", &usual);
  // A .env that the file does not name may be meant for a shell, so it matters only if it is
  // needed.
  Variables known = shell;
  Result<Variables> of_dotenv = read_env_files(entries["dotenv"], shell);
  if (!of_dotenv && entries["dotenv"] != &usual) return of_dotenv.error();
  if (of_dotenv) known.merge(*of_dotenv);

  const auto filled = [&](const Node::Entry& entry,
                          const std::string& text) -> Result<std::string> {
    if (!of_dotenv && has_variable(text)) return of_dotenv.error();
    std::set<std::string> unset;
    Result<std::string> value = interpolate(text, known, &unset);
    if (value && unset.empty()) return value;
    return Error(
        Errc::invalid_argument,
        place_of(entry) + ": " +
            (value ? fmt::format("{0} is not set. Set it, or write ${{{0}:-}} for an empty value",
                                 *unset.begin())
                   : value.error().detail));
  };

  ProjectTest test{.directory = path_.parent_path(),
                   .secrets = as_secrets(TRY(read_env_files(entries["env_file"], known))),
                   .accepted = accepted_in(name)};
  if (const Node::Entry* command = entries["command"]) test.command = values_in(command->value);
  if (const Node::Entry* directory = entries["directory"]) test.directory /= directory->value.text;
  for (const auto& [variable, entry] : variables) {
    const std::string text = plain_text(entry->value);
    test.secrets.erase(variable);
    const std::string value = TRY(filled(*entry, text));
    if (has_variable(text)) {
      test.secrets[variable] = Secret(value);
    } else {
      test.environment[variable] = value;
    }
  }

  for (const std::string key : {"client", "check"}) {
    if (entries[key] == nullptr) continue;
    std::vector<Problem> none;
    read_system_entry(*entries[key], test.system, none);
    test.places["--" + key] = place_of(*entries[key]);
  }
  if (const Node::Entry* services = entries["service"])
    test.services = TRY(services_in(services->value, known, filled));

  for (const ProjectOption& option : options_) {
    const Node::Entry* entry = entries[project_key_of(option.name)];
    if (entry == nullptr) continue;
    ProjectSetting& setting =
        test.settings.emplace_back(option.name, values_in(entry->value), place_of(*entry));
    // Any other value may be shell or SQL, in which a dollar sign has its own meaning.
    if (option.name != "--with" && option.name != "--login" && option.name != "--broker-address")
      continue;
    for (std::string& value : setting.values) value = TRY(filled(*entry, value));
  }
  return test;
}

std::string project_schema(std::span<const ProjectOption> options) {
  JsonValue keys;
  for (const KeyOfFile& key : keys_of_file(options)) keys[key.key] = schema_of_key(key);
  keys["environment"] = {
      {"description", "Variables for the application. Reports never store a value with ${NAME}"},
      {"type", "object"},
      {"additionalProperties", {{"type", JsonValue::array({"string", "number", "boolean"})}}}};

  keys["service"] = {
      {"description", "The services of a system by their names, each with its command"},
      {"type", "object"},
      {"additionalProperties", {{"type", "object"}, {"required", JsonValue::array({"command"})}}}};
  keys["client"] = {
      {"description", "A command that sends requests: { command = [...], count = 4 }"},
      {"type", JsonValue::array({"object", "array", "string"})}};
  keys["check"] = {{"description",
                    "Invariants by their names. Each row of SERVER:QUERY, or line of sh:COMMAND, "
                    "is a violation"},
                   {"type", "object"},
                   {"additionalProperties", {{"type", JsonValue::array({"string", "object"})}}}};

  keys["accept"] = {
      {"description", "Known failures that do not fail the test. A result prints their tables"},
      {"type", "array"},
      {"items", {{"type", "object"}, {"required", JsonValue::array({"reason", "rule"})}}}};

  const JsonValue test{{"type", "object"}, {"properties", keys}, {"additionalProperties", false}};
  keys["test"] = {
      {"description", "The tests by their names. The keys at the top apply to all of them"},
      {"type", "object"},
      {"additionalProperties", test}};
  return JsonValue{{"$schema", "http://json-schema.org/draft-07/schema#"},
                   {"title", project_file_name},
                   {"type", "object"},
                   {"properties", keys},
                   {"additionalProperties", false}}
      .dump(2);
}

}  // namespace faultline::harness
