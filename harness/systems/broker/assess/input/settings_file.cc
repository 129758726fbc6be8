#include "harness/systems/broker/assess/input/settings_file.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/text.h"
#include "harness/systems/broker/assess/input/containers.h"
#include "harness/systems/broker/assess/input/helm.h"
#include "harness/systems/broker/assess/input/line_formats.h"
#include "harness/systems/broker/assess/input/names.h"
#include "harness/systems/broker/assess/input/spring.h"
#include "harness/systems/broker/assess/input/unread_lines.h"

namespace faultline::harness::assess {
namespace {

// Detects YAML and JSON. A pipe has no file name, and a properties file may contain colons too, so
// the function looks for lines that only YAML and JSON have.
bool is_structured(std::string_view name, std::string_view text) {
  if (name.ends_with(".yaml") || name.ends_with(".yml") || name.ends_with(".json")) return true;
  if (name.ends_with(".properties") || name.ends_with(".env")) return false;
  return std::ranges::any_of(list_items(text, "\n"), [](std::string_view line) {
    const bool opens_map =
        line.ends_with(':') && line.find_first_of("#=") == std::string_view::npos;
    return opens_map || line == "---" || line == "[" || line.starts_with('{') ||
           line.starts_with("[{");
  });
}

Result<SettingsFile> read_documents(std::string_view name, std::string_view text,
                                    std::optional<Scope> role) {
  const std::vector<YamlNode> documents = TRY(parse_yaml(name, text));
  if (documents.empty()) return SettingsFile{"YAML"};
  if (is_compose_file(documents.front())) return read_compose_file(name, documents.front());
  if (std::ranges::any_of(documents, is_kubernetes_object))
    return read_kubernetes_objects(name, documents);

  const bool is_for_clients = role == Scope::producer || role == Scope::consumer;
  if (!is_for_clients && is_helm_values(documents.front()))
    return read_helm_values(name, documents.front());

  const std::string_view first = without_blanks(text).substr(0, 1);
  SettingsFile file{first == "{" || first == "[" ? "JSON" : "YAML"};
  for (const YamlNode& document : documents) {
    std::vector<Statement> statements = all_statements(document);
    mark_spring_profile(statements);
    std::ranges::move(statements, std::back_inserter(file.statements));
  }
  return file;
}

Result<SettingsFile> read_format(std::string_view name, std::string_view text,
                                 std::optional<Scope> role) {
  if (is_tool_output(text)) return read_tool_output(text);
  if (is_structured(name, text)) return read_documents(name, text, role);
  if (is_list_of_variables(text)) return SettingsFile{"variables", assignments_in(text, 1)};
  return read_properties(name, text);
}

// Confluent's client for .NET is librdkafka. The connector of SmallRye, which Quarkus uses, has
// acks=1 by default.
void add_defaults_of_libraries(SettingsFile& file) {
  const auto is_of_dotnet = [](const Statement& one) {
    return ("." + one.name).ends_with(".BootstrapServers");
  };
  file.is_for_librdkafka = std::ranges::any_of(file.statements, is_of_dotnet);

  const auto is_of_smallrye = [](const Statement& one) {
    return one.name.find("mp.messaging.outgoing.") != std::string::npos;
  };
  if (std::ranges::any_of(file.statements, is_of_smallrye))
    file.statements.push_back(
        {Scope::producer, "acks", "1", /*line=*/0, /*topic=*/"", /*precedence=*/-1});
}

// The image wurstmeister/kafka takes a list of NAME:PARTITIONS:REPLICAS.
void expand_created_topics(SettingsFile& file) {
  for (const Statement& list : std::exchange(file.statements, {})) {
    if (list.name != "create.topics") {
      file.statements.push_back(list);
      continue;
    }

    for (const std::string_view topic : list_items(list.value)) {
      const std::vector<std::string_view> parts = list_items(topic, ":");
      if (parts.size() < 3) continue;
      file.statements.push_back(
          {Scope::topic, "partitions", std::string(parts[1]), list.line, std::string(parts[0])});
      file.statements.push_back({Scope::topic, "replication.factor", std::string(parts[2]),
                                 list.line, std::string(parts[0])});
    }
  }
}

}  // namespace

Result<SettingsFile> read_settings_file(std::string_view name, std::string_view text,
                                        std::optional<Scope> role) {
  // The pattern matches a byte order mark, a zero-width space from a web page, and a Windows
  // carriage return.
  static const RE2 invisible(R"(\x{feff}|\x{200b}|\r)");
  std::string plain(text);
  RE2::GlobalReplace(&plain, invisible, "");

  SettingsFile file = TRY(read_format(name, plain, role));
  add_defaults_of_libraries(file);
  translate_spring_names(file);
  remove_overridden_variables(file.statements);
  for (Statement& statement : file.statements)
    statement = with_kafka_name(std::move(statement), role);
  expand_created_topics(file);
  add_unread_risks(file, plain, role);
  return file;
}

Error problem_at(std::string_view name, std::size_t line, std::string_view what) {
  return {Errc::invalid_argument, line == 0 ? fmt::format("{}: {}", name, what)
                                            : fmt::format("{}:{}: {}", name, line, what)};
}

}  // namespace faultline::harness::assess
