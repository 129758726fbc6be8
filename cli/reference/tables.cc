#include "cli/reference/tables.h"

#include <cstdint>
#include <limits>
#include <nlohmann/json.hpp>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "broker/protocol/api.h"
#include "checkers/rules.h"
#include "harness/faults/fault_kind.h"
#include "harness/steps/step_reader.h"
#include "harness/system.h"
#include "harness/systems/broker/assess/settings.h"
#include "harness/systems/broker/assess/standard_faults.h"
#include "harness/systems/kafka/spec/differences.h"
#include "harness/systems/operations/settings.h"
#include "health/ids.h"
#include "zookeeper/server/config.h"

namespace faultline::cli {
namespace {

using TableJson = nlohmann::ordered_json;

TableJson command_table(const CommandDescription& command) {
  TableJson options = TableJson::array();
  for (const OptionDescription& option : command.options) {
    options.push_back({{"names", option.names},
                       {"value", option.value},
                       {"choices", option.choices},
                       {"help", option.help},
                       {"default", option.default_value},
                       {"variable", option.environment_variable},
                       {"required", option.is_required},
                       {"many", option.takes_many}});
  }
  TableJson subcommands = TableJson::array();
  for (const CommandDescription& sub : command.subcommands)
    subcommands.push_back(command_table(sub));
  return {{"name", command.name},
          {"summary", command.summary},
          {"notes", command.notes},
          {"options", options},
          {"subcommands", subcommands}};
}

/// Returns the value as a file states it, or null for one that is unset.
TableJson stated_value(const harness::Node& value) {
  return harness::has_tables(value) ? TableJson() : TableJson(harness::value_text(value));
}

TableJson key_row(const harness::KeyDescription& key) {
  const auto bound = [&](std::int64_t number) {
    const bool is_open = number == std::numeric_limits<std::int64_t>::min() ||
                         number == std::numeric_limits<std::int64_t>::max();
    if (is_open) return TableJson();
    if (key.type.name == "duration") return stated_value(harness::node_of(Duration(number)));
    return key.type.name == "integer" ? stated_value(harness::node_of(number)) : TableJson();
  };
  return {{"path", key.path},
          {"type", key.type.name},
          {"words", key.type.words},
          {"range", key.type.is_range},
          {"list", key.type.is_list},
          {"min", bound(key.limits.min)},
          {"max", bound(key.limits.max)},
          {"forever", key.limits.may_be_forever},
          {"required", key.limits.required},
          {"default", stated_value(key.default_value)}};
}

TableJson step_rows(const std::vector<const harness::StepKind*>& kinds) {
  TableJson rows = TableJson::array();
  for (const harness::StepKind* kind : kinds) {
    harness::Spec arguments = kind->arguments();
    harness::Fields fields;
    arguments.add_to(fields);
    std::vector<harness::KeyDescription> keys;
    fields.describe_keys("", keys);
    TableJson row{{"name", kind->name}, {"meaning", kind->meaning}, {"keys", TableJson::array()}};
    for (const harness::KeyDescription& key : keys) row["keys"].push_back(key_row(key));
    rows.push_back(std::move(row));
  }
  return rows;
}

TableJson system_table(const harness::System& system) {
  harness::Scenario scenario(system);
  std::vector<harness::KeyDescription> keys;
  harness::fields_of(scenario).describe_keys("", keys);

  TableJson table{{"name", system.catalog().name}};
  for (const char* list : {"keys", "bugs", "probes"}) table[list] = TableJson::array();
  for (const harness::KeyDescription& key : keys) table["keys"].push_back(key_row(key));
  table["steps"] = step_rows(system.step_kinds());
  for (const Bug* bug : system.catalog().bugs)
    table["bugs"].push_back({{"name", bug->name}, {"mistake", bug->mistake}, {"rule", bug->rule}});
  for (const Probe* probe : system.catalog().probes)
    table["probes"].push_back({{"name", probe->name}, {"meaning", probe->meaning}});
  return table;
}

TableJson fault_row(const harness::FaultInfo& fault) {
  TableJson parameters = TableJson::object();
  if (fault.takes_node) parameters["node"] = nullptr;
  if (fault.takes_peer) parameters["peer"] = nullptr;
  if (fault.takes_path) parameters["path"] = nullptr;
  const auto add = [&](const char* key, const auto& value) {
    if (value) parameters[key] = stated_value(harness::node_of(*value));
  };
  add("for", fault.lasts);
  add("restart_after", fault.restart_after);
  add("latency", fault.latency);
  add("by", fault.by);
  add("count", fault.count);
  add("ppm", fault.ppm);
  add("factor", fault.factor);
  add("share", fault.share);

  std::string_view group = "any";
  if (harness::is_of_server_program(fault.kind)) group = "server program";
  if (harness::is_of_operator(fault.kind)) group = "operator";
  if (harness::is_of_program(fault.kind)) group = "application";
  return {{"name", fault.name}, {"group", group}, {"what", fault.what}, {"parameters", parameters}};
}

TableJson assess_table() {
  namespace assess = harness::assess;
  TableJson table;
  for (const assess::StandardFault& fault : assess::standard_faults())
    table["faults"].push_back({{"name", fault.name}, {"title", fault.title}});
  const auto add = [&](const char* list, std::span<const assess::Setting> settings) {
    for (const assess::Setting& setting : settings) {
      table[list].push_back({{"scope", to_string(setting.scope)},
                             {"name", setting.name},
                             {"librdkafka", setting.librdkafka_names}});
    }
  };
  add("simulated", assess::simulated_settings());
  add("warned", assess::warned_settings());
  return table;
}

TableJson exemption_table() {
  namespace operations = harness::operations;
  using Values = operations::Exemption::Values;
  TableJson table;
  for (const auto& [service, name] : names_of(operations::ServiceKind{})) {
    for (const operations::Exemption& exemption : operations::settings_of(service).exemptions) {
      const std::string_view side = exemption.values == Values::lower ? "lower" : "higher";
      table.push_back({{"server", name},
                       {"key", exemption.key},
                       {"values", exemption.values == Values::all ? "all" : side},
                       {"reason", exemption.reason}});
    }
  }
  return table;
}

TableJson zookeeper_setting_row(const zookeeper::ServerKey& key) {
  const zookeeper::ServerConfig defaults;
  TableJson row{{"name", key.name}, {"default", nullptr}};
  std::visit(
      [&]<class Value>(Value zookeeper::ServerConfig::* member) {
        if constexpr (!std::is_same_v<Value, Secret>) row["default"] = defaults.*member;
        if constexpr (std::is_same_v<Value, std::int64_t>) {
          row["min"] = key.min;
          if (key.max != zookeeper::ServerKey().max) row["max"] = key.max;
        }
      },
      key.member);
  return row;
}

}  // namespace

std::string reference_tables(const CommandDescription& program,
                             std::span<const harness::System* const> systems) {
  TableJson tables{{"commands", command_table(program)}};
  for (const harness::System* system : systems) tables["systems"].push_back(system_table(*system));
  tables["steps"] = step_rows(harness::common_step_kinds());
  for (const harness::FaultInfo& fault : harness::fault_infos())
    tables["faults"].push_back(fault_row(fault));
  for (const checkers::Rule& rule : checkers::all_rules()) {
    tables["findings"].push_back({{"name", rule.anomaly},
                                  {"severity", to_string(rule.severity)},
                                  {"checker", rule.checker},
                                  {"promise", rule.promise},
                                  {"source", rule.source},
                                  {"needs_simulator", checkers::is_about_inner_state(rule)}});
  }
  for (const health::IdInfo& info : health::id_infos) {
    tables["health"].push_back({{"id", info.id},
                                {"severity", info.severity},
                                {"server", info.server},
                                {"meaning", info.meaning}});
  }
  for (const zookeeper::ServerKey& key : zookeeper::server_keys())
    tables["zookeeper_settings"].push_back(zookeeper_setting_row(key));
  for (const protocol::ApiInfo& api : protocol::apis) {
    tables["requests"].push_back({{"name", api.name},
                                  {"key", std::to_underlying(api.key)},
                                  {"min", api.min_version},
                                  {"max", api.max_version},
                                  {"advertised_min", api.advertised_min},
                                  {"flexible_since", api.flexible_since}});
  }
  for (const harness::KafkaDifference& difference : harness::kafka_differences()) {
    tables["kafka_differences"].push_back({{"id", difference.id},
                                           {"text", difference.text},
                                           {"kafka_3", to_string(difference.in_kafka_3)},
                                           {"kafka_4", to_string(difference.in_kafka_4)},
                                           {"when", difference.when},
                                           {"source", difference.source},
                                           {"shown_by", difference.shown_by}});
  }
  tables["assess"] = assess_table();
  tables["exempt_settings"] = exemption_table();
  return tables.dump(2);
}

}  // namespace faultline::cli
