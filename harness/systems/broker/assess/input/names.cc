#include "harness/systems/broker/assess/input/names.h"

#include <algorithm>
#include <map>

#include "base/text.h"
#include "broker/config/startup/variables.h"

namespace faultline::harness::assess {
namespace {

// A prefix that consists only of these words does not affect the meaning of the setting.
constexpr std::string_view neutral_words =
    "kafka cfg config configs configuration properties settings override overrides custom data "
    "spec broker brokers server cluster client";
// No other software uses these setting names. So they probably belong to Kafka even after an
// unknown prefix.
constexpr std::string_view unmistakable_names =
    "acks enable.idempotence enable.auto.commit auto.offset.reset default.replication.factor "
    "min.insync.replicas unclean.leader.election.enable offsets.topic.replication.factor";

std::optional<startup::VariableKey> variable_key(std::string_view name) {
  return startup::key_of_variable(name.substr(name.rfind('.') + 1), /*value=*/"");
}

bool has_word(std::string_view prefix, std::string_view words) {
  const std::string small = in_lower_case(prefix);
  return std::ranges::any_of(list_items(words, " "), [&](std::string_view word) {
    return small.find(word) != std::string::npos;
  });
}

bool is_neutral(std::string_view prefix) {
  return std::ranges::all_of(list_items(prefix, "._-"), [](std::string_view word) {
    return is_among(in_lower_case(word), neutral_words);
  });
}

std::optional<Scope> scope_in_prefix(std::string_view prefix) {
  if (has_word(prefix, "producer outgoing")) return Scope::producer;
  if (has_word(prefix, "consumer incoming")) return Scope::consumer;
  return std::nullopt;
}

const Setting* setting_of_any_role(std::string_view name) {
  for (const Scope scope : {Scope::broker, Scope::topic, Scope::producer, Scope::consumer}) {
    if (const Setting* setting = find_setting_loosely(scope, name)) return setting;
  }
  return nullptr;
}

// Keeps librdkafka's name for a setting, because that name reveals the client library.
std::string spelling_of(const Setting& setting, std::string_view written) {
  return std::string(find_setting(setting.scope, written) != nullptr ? written : setting.name);
}

// Returns whether `prefix` and `rest` identify a Kafka setting. If so, the statement gets Kafka's
// name for the setting.
bool remove_prefix(Statement& statement, std::string_view prefix, const std::string& rest,
                   bool is_for_brokers) {
  const std::optional<Scope> client = scope_in_prefix(prefix);
  if (client && !is_for_brokers) {
    const Setting* setting = find_setting_loosely(*client, rest);
    const bool follows_role =
        scope_in_prefix(prefix.substr(prefix.find_last_of("._") + 1)).has_value();
    const bool is_near_miss = (follows_role || prefix.ends_with("properties")) &&
                              find_near_miss(*client, rest) != nullptr;
    if (setting == nullptr && !is_kafka_name(*client, rest) && !is_near_miss) return false;
    statement.scope = client;
    statement.name = setting != nullptr ? spelling_of(*setting, rest) : rest;
    return true;
  }

  const Setting* of_topic = find_setting_loosely(Scope::topic, rest);
  if (of_topic != nullptr && is_among(letters_of(prefix), "topic topics kafkatopic kafkatopics")) {
    statement.scope = Scope::topic;
    statement.name = of_topic->name;
    return true;
  }

  const Setting* setting = setting_of_any_role(rest);
  if (setting == nullptr) {
    const bool is_of_kafka = is_neutral(prefix) && (is_kafka_name(Scope::broker, rest) ||
                                                    is_kafka_name(Scope::producer, rest));
    if (is_of_kafka) statement.name = rest;
    return is_of_kafka;
  }

  const bool is_unmistakable = is_among(setting->name, unmistakable_names);
  const bool is_of_client = setting->scope == Scope::producer || setting->scope == Scope::consumer;
  const bool is_understood =
      is_neutral(prefix) || (is_of_client && !is_for_brokers && has_word(prefix, "kafka"));
  if (!is_understood && !is_unmistakable) return false;
  if (!is_understood) statement.doubt = "is under a prefix that is not understood";
  statement.name = spelling_of(*setting, rest);
  return true;
}

}  // namespace

std::optional<std::string> name_in_variable(std::string_view name) {
  // The image's script reads this one, and not the broker. See expand_created_topics().
  if (name.substr(name.rfind('.') + 1) == "KAFKA_CREATE_TOPICS") return "create.topics";
  const std::optional<startup::VariableKey> named = variable_key(name);
  return named ? std::optional(named->key) : std::nullopt;
}

void remove_overridden_variables(std::vector<Statement>& statements) {
  std::map<std::string, int> highest;
  for (const Statement& statement : statements) {
    const std::optional<startup::VariableKey> named = variable_key(statement.name);
    if (named && !statement.value.empty() && statement.doubt.empty())
      highest[named->key] = std::max(highest[named->key], named->rank);
  }
  std::erase_if(statements, [&](const Statement& statement) {
    const std::optional<startup::VariableKey> named = variable_key(statement.name);
    return named && named->rank < highest[named->key];
  });
}

Statement with_kafka_name(Statement statement, std::optional<Scope> role) {
  if (std::optional<std::string> name = name_in_variable(statement.name))
    statement.name = *std::move(name);
  if (statement.scope || is_kafka_name(Scope::broker, statement.name) ||
      !scopes_with(statement.name).empty())
    return statement;

  // The shortest prefix is tried first, so that the longest name of a setting is found.
  constexpr std::size_t name_bytes_max = 300;
  const std::string whole = statement.name.substr(0, name_bytes_max);
  const bool is_for_brokers = role == Scope::broker || role == Scope::topic;
  for (std::size_t at = whole.find_first_of("._"); at != std::string::npos;
       at = whole.find_first_of("._", at + 1)) {
    if (remove_prefix(statement, std::string_view(whole).substr(0, at), whole.substr(at + 1),
                      is_for_brokers))
      break;
  }
  return statement;
}

}  // namespace faultline::harness::assess
