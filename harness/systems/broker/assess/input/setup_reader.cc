#include "harness/systems/broker/assess/input/setup_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/text.h"
#include "broker/config/kafka_keys.h"
#include "broker/metadata/topic_name.h"
#include "harness/faults/words.h"

namespace faultline::harness::assess {
namespace {

// This text is shown instead of names that may be pieces of a password or a key.
constexpr std::string_view unnamed = "(other lines)";

// Kafka's names are lower case, and all but a few have dots. A line of a key file or a password
// rarely looks like that.
bool may_be_shown(Scope scope, std::string_view name) {
  const bool has_plain_letters =
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string_view::npos;
  return has_plain_letters &&
         (name.find('.') != std::string_view::npos || is_kafka_name(scope, name));
}

bool is_placeholder(std::string_view value) {
  const bool is_wrapped =
      value.starts_with('<') || value.starts_with('@') || value.starts_with('%');
  return is_wrapped || value.find('$') != std::string_view::npos ||
         value.find("{{") != std::string_view::npos;
}

bool is_client(Scope scope) { return scope == Scope::producer || scope == Scope::consumer; }

/// Returns the scopes of a statement. If neither the file nor the command-line option gives a
/// scope, the setting's name decides.
std::vector<Scope> scopes_of(const Statement& statement, std::optional<Scope> role) {
  if (statement.scope || role) return {statement.scope ? *statement.scope : *role};
  if (std::vector<Scope> owners = scopes_with(statement.name); !owners.empty())
    return is_client(owners.front()) ? owners : std::vector{owners.front()};

  constexpr std::array all{Scope::broker, Scope::topic, Scope::producer, Scope::consumer};
  for (const Scope scope : all) {
    if (is_kafka_name(scope, statement.name)) return {scope};
  }
  for (const Scope scope : all) {
    if (find_near_miss(scope, statement.name) != nullptr) return {scope};
  }
  return {Scope::broker};
}

/// Returns whether the file has any setting that Kafka knows for `role`. The broker role also
/// accepts topic settings.
bool has_settings_for(const SettingsFile& file, std::optional<Scope> role) {
  if (file.brokers > 0 && (!role || role == Scope::broker)) return true;
  return std::ranges::any_of(file.statements, [&](const Statement& statement) {
    const Scope scope = scopes_of(statement, role).front();
    const bool fits = !role || scope == role || (role == Scope::broker && scope == Scope::topic);
    const bool is_known =
        is_kafka_name(scope, statement.name) || find_near_miss(scope, statement.name) != nullptr;
    return fits && is_known && statement.line > 0;
  });
}

Error has_no_setting(const std::string& name, const SettingsFile& file, std::optional<Scope> role) {
  const std::string what = fmt::format("read as {}, it has no setting of {}", file.format,
                                       role ? fmt::format("a {}", to_string(*role)) : "Kafka");
  for (const Statement& statement : file.statements) {
    const Scope scope = scopes_of(statement, std::nullopt).front();
    if (scope == role || statement.line == 0 || find_setting(scope, statement.name) == nullptr)
      continue;
    return problem_at(name, statement.line,
                      fmt::format("{0}. {1} is a setting of a {2}: give the file with --{2}", what,
                                  statement.name, to_string(scope)));
  }
  return problem_at(
      name, file.statements.empty() ? 1 : file.statements.front().line,
      what + ". Give a file that has one, or state the settings with --set KEY=VALUE");
}

// Converts a property of an internal topic to the matching broker setting. The result gets a higher
// precedence, because the topic's actual value overrides the value configured for its creation.
std::optional<Statement> as_setting_of_brokers(Statement statement) {
  const bool is_of_offsets = statement.topic == metadata::offsets_topic;
  const bool is_of_transactions = statement.topic == metadata::transactions_topic;
  if (statement.name == "replication.factor" && (is_of_offsets || is_of_transactions)) {
    statement.name = is_of_offsets ? "offsets.topic.replication.factor"
                                   : "transaction.state.log.replication.factor";
  } else if (statement.name == "min.insync.replicas" && is_of_transactions) {
    statement.name = "transaction.state.log.min.isr";
  } else {
    return std::nullopt;
  }
  statement.scope = Scope::broker;
  statement.precedence += 10;
  return statement;
}

}  // namespace

Result<> SetupReader::add_file(const std::string& name, const SettingsFile& file,
                               std::optional<Scope> role) {
  if (!has_settings_for(file, role)) return has_no_setting(name, file, role);
  const std::vector<Statement> statements = TRY(statements_of_topic(name, file));
  read_.sources.push_back({name, file.format});
  of_source_.clear();

  for (const Statement& statement : statements) {
    if (statement.name == "process.roles" && in_capitals(statement.value) == "CONTROLLER")
      return problem_at(name, statement.line,
                        "process.roles: this is the file of a controller; give that of a broker");

    for (const Scope scope : scopes_of(statement, role)) {
      const bool has_other_file = role && scope != role && own_roles_.contains(scope);
      if (!has_other_file) take(statement, scope);
    }
  }

  // The producer and the consumer in one file use the same library.
  const auto shows_library = [&](const Statement& one) {
    return shows_librdkafka(scopes_of(one, role).front(), one.name, one.value);
  };
  const bool is_for_librdkafka =
      file.is_for_librdkafka || std::ranges::any_of(statements, shows_library);
  for (const Scope client : {Scope::producer, Scope::consumer}) {
    if (is_for_librdkafka && role.value_or(client) == client) read_.setup.librdkafka.insert(client);
  }

  // Take cluster-wide facts, such as the broker count, only from a file that describes brokers.
  const auto is_of_brokers = [](const auto& entry) {
    return entry.first.scope == Scope::broker && entry.second.topic.empty();
  };
  const auto describes_topic = [](const Statement& one) { return one.scope == Scope::topic; };
  const bool is_all_topics =
      !statements.empty() && std::ranges::all_of(file.statements, describes_topic);
  const auto names_server = [](const Statement& one) {
    return is_among(one.name, "broker.id node.id listeners");
  };
  const bool has_servers = std::ranges::any_of(of_source_, is_of_brokers) ||
                           std::ranges::any_of(statements, names_server);
  const bool is_given_for_brokers = role == Scope::broker && !is_all_topics;
  if (file.brokers > 0 || has_servers || is_given_for_brokers) take_facts(file, statements);
  return {};
}

/// Returns the statements that apply to the chosen topic. Fails if the topic is ambiguous, or if
/// the file describes only other topics.
Result<std::vector<Statement>> SetupReader::statements_of_topic(const std::string& name,
                                                                const SettingsFile& file) const {
  std::vector<Statement> statements;
  std::set<std::string> topics;
  for (const Statement& statement : file.statements) {
    if (statement.topic != topic_ && statement.topic.starts_with("__")) {
      if (std::optional<Statement> of_brokers = as_setting_of_brokers(statement))
        statements.push_back(*std::move(of_brokers));
      continue;
    }
    if (!statement.topic.empty()) topics.insert(statement.topic);
    if (statement.topic.empty() || topic_.empty() || statement.topic == topic_)
      statements.push_back(statement);
  }

  const bool is_settled =
      topic_.empty() ? topics.size() <= 1 : topics.empty() || topics.contains(topic_);
  if (is_settled) return statements;

  constexpr std::size_t named_max = 10;
  std::vector<std::string> named(topics.begin(), topics.end());
  if (named.size() > named_max) {
    named.resize(named_max);
    named.emplace_back("others");
  }
  return problem_at(
      name, 0, fmt::format("it has the topics {}. Choose one with --topic NAME", listed(named)));
}

void SetupReader::take_facts(const SettingsFile& file, const std::vector<Statement>& statements) {
  Setup& setup = read_.setup;
  Source& source = read_.sources.back();
  std::int64_t controllers = file.controllers;
  bool is_before_kafka_4 = file.is_before_kafka_4;
  for (const Statement& statement : statements) {
    if (statement.value.empty()) continue;
    if (statement.name == "zookeeper.connect") is_before_kafka_4 = true;
    if (statement.name == "controller.quorum.voters" && controllers == 0)
      controllers = std::ranges::count(statement.value, '@');
    if (statement.name == "broker.rack" && file.racks == 0)
      rack_without_count_ = problem_at(source.name, statement.line,
                                       "broker.rack: give the number of racks with --racks")
                                .detail;
  }

  const auto take_count = [&](std::int64_t& count, std::int64_t stated, std::string_view noun) {
    if (stated == 0) return;
    count = stated;
    source.facts.push_back(counted(stated, noun));
  };
  take_count(setup.brokers, file.brokers, "broker");
  take_count(setup.controllers, controllers, "controller");
  take_count(setup.racks, file.racks, "rack");
  read_.knows_brokers = read_.knows_brokers || file.brokers > 0;
  setup.has_broker_settings = true;
  setup.has_ephemeral_storage = setup.has_ephemeral_storage || file.has_ephemeral_storage;
  if (!is_before_kafka_4) return;

  setup.like = Like::kafka_3;
  source.facts.emplace_back("a release before Kafka 4");
}

Result<> SetupReader::add_option(const std::string& option, std::string_view assignment,
                                 std::optional<Scope> role) {
  const std::size_t equals = assignment.find('=');
  if (equals == 0 || equals == std::string_view::npos)
    return problem_at(option, 0, "expected KEY=VALUE");
  Statement statement{role, std::string(assignment.substr(0, equals)),
                      std::string(assignment.substr(equals + 1))};

  for (const Scope scope : {Scope::broker, Scope::topic, Scope::producer, Scope::consumer}) {
    const std::string prefix = fmt::format("{}.", to_string(scope));
    const bool is_prefix =
        statement.name.starts_with(prefix) && scopes_with(statement.name).empty();
    if (statement.scope || !is_prefix || is_kafka_name(Scope::broker, statement.name)) continue;
    statement.scope = scope;
    statement.name.erase(0, prefix.size());
  }

  const bool is_for_topic = find_setting(Scope::topic, statement.name) != nullptr ||
                            (scopes_with(statement.name).empty() &&
                             find_near_miss(Scope::topic, statement.name) != nullptr);
  if (!statement.scope && is_for_topic) statement.scope = Scope::topic;

  if (read_.sources.empty() || read_.sources.back().name != option)
    read_.sources.push_back({option});
  of_source_.clear();
  for (const Scope scope : scopes_of(statement, std::nullopt)) take(statement, scope);
  return {};
}

void SetupReader::take(const Statement& statement, Scope scope) {
  if (shows_librdkafka(scope, statement.name, statement.value))
    read_.setup.librdkafka.insert(scope);
  const Setting* setting = find_setting(scope, statement.name);
  if (setting == nullptr) return take_unknown(statement, scope);
  take_value(statement, *setting);
}

void SetupReader::take_value(const Statement& statement, const Setting& setting) {
  const Key key = setting.key();
  // A framework default does not override a value from another file.
  const bool is_implied = statement.line == 0 && statement.precedence < 0;
  if (is_implied && (read_.setup.values.contains(key) || open_.contains(key))) return;

  const auto [rival, is_first] = of_source_.try_emplace(key, statement);
  const Statement earlier = rival->second;
  if (statement.precedence < earlier.precedence) return;
  rival->second = statement;

  // For these settings, the actual value does not affect the assessment.
  const bool takes_placeholder = is_among(key.name, "group.instance.id log.dirs");
  if (is_placeholder(statement.value) && !takes_placeholder)
    return leave_open(key, statement, key.name + " has a placeholder for its value");
  const Result<std::string> value = checked_value(setting, statement.value);
  if (!value) return leave_open(key, statement, value.error().detail);

  // An uncertain statement does not matter if the file gives the same value elsewhere.
  const std::optional<std::string> known = read_.setup.text(key.scope, key.name);
  const bool confirms = !is_first && !open_.contains(key) && known.value_or("") == *value;
  if (confirms) return;
  if (!statement.doubt.empty()) return leave_open(key, statement, key.name + " " + statement.doubt);
  if (!is_first && statement.precedence == earlier.precedence) {
    if (!open_.contains(key))
      leave_open(key, statement,
                 fmt::format("{} has another value in line {}", key.name, earlier.line));
    return;
  }

  open_.erase(key);
  for (Source& source : read_.sources) source.values.erase(key);
  read_.setup.values.erase(key);
  if (!value->empty()) read_.setup.values[key] = read_.sources.back().values[key] = *value;
}

void SetupReader::take_unknown(const Statement& statement, Scope scope) {
  const std::string& name = statement.name;
  const std::string_view role = to_string(scope);
  const Setting* meant = find_near_miss(scope, name);
  const bool has_correct_spelling_too =
      meant != nullptr && of_source_.contains(meant->key()) && of_source_.at(meant->key()).line > 0;
  if (meant != nullptr && !has_correct_spelling_too)
    return leave_open(
        meant->key(), statement,
        fmt::format("a {} has no setting '{}'; did you mean {}?", role, name, meant->name));

  const std::vector<Scope> owners = scopes_with(name);
  if (meant == nullptr && !owners.empty() && !is_kafka_name(scope, name)) {
    const bool is_option = read_.sources.back().format.empty();
    const std::string advice =
        is_option ? "Give it with --set"
                  : "Move it, or give this file with --config, which takes all roles";
    const std::string what = fmt::format("{} is a setting of a {}, and not of a {}. {}", name,
                                         to_string(owners.front()), role, advice);
    const Key key = find_setting(owners.front(), name)->key();
    (is_option ? open_ : misplaced_)[key] =
        problem_at(read_.sources.back().name, statement.line, what).detail;
    return;
  }

  // A broker in a container takes zookeeper.connect.
  if (scope == Scope::broker && is_known_key(name) && name != "zookeeper.connect") {
    if (const Result<KeyClass> known = accepted_class(name, statement.value); !known)
      read_.refusals.push_back(
          problem_at(read_.sources.back().name, statement.line, known.error().detail).detail);
  }
  if (name != "broker.rack")
    read_.setup.ignored.insert({scope, may_be_shown(scope, name) ? name : std::string(unnamed)});
}

/// Marks the setting as unresolved. finish() reports it unless a later source sets it.
void SetupReader::leave_open(const Key& key, const Statement& statement, const std::string& why) {
  const Source& source = read_.sources.back();
  const std::string way_out =
      fmt::format("{} Correct the file, or add --set {}.{}=VALUE", why.ends_with('?') ? "" : ".",
                  to_string(key.scope), key.name);
  open_[key] =
      problem_at(source.name, statement.line, source.format.empty() ? why : why + way_out).detail;
}

Result<ReadSetup> SetupReader::finish(std::int64_t racks) && {
  if (racks > 0) read_.setup.racks = racks;

  std::vector<std::string> problems;
  if (read_.setup.racks == 0 && !rack_without_count_.empty())
    problems.push_back(rack_without_count_);
  for (const auto& [key, message] : open_) problems.push_back(message);
  for (const auto& [key, message] : misplaced_) {
    if (!read_.setup.values.contains(key)) problems.push_back(message);
  }
  if (!problems.empty())
    return Error(Errc::invalid_argument, fmt::format("{}", fmt::join(problems, "\n")));
  return std::move(read_);
}

}  // namespace faultline::harness::assess
