#include "harness/systems/broker/assess/input/spring.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "base/text.h"
#include "harness/scenario/text_values.h"

namespace faultline::harness::assess {
namespace {

// A later source overrides an earlier one.
enum SpringPrecedence : std::int8_t {
  implied = -1,
  common,
  typed,
  of_client,
  of_binder,
  of_binder_client,
  of_binding
};

// A setting for which Spring has its own name. All other settings must be under `properties`.
struct TypedSetting {
  Scope scope;
  std::string_view spring_name;
  std::string_view kafka_name;
};
constexpr auto typed_settings = std::to_array<TypedSetting>({
    {Scope::producer, "acks", "acks"},
    {Scope::producer, "retries", "retries"},
    {Scope::producer, "compression-type", "compression.type"},
    {Scope::consumer, "enable-auto-commit", "enable.auto.commit"},
    {Scope::consumer, "auto-commit-interval", "auto.commit.interval.ms"},
    {Scope::consumer, "auto-offset-reset", "auto.offset.reset"},
    {Scope::consumer, "heartbeat-interval", "heartbeat.interval.ms"},
    {Scope::consumer, "isolation-level", "isolation.level"},
    {Scope::consumer, "max-poll-interval", "max.poll.interval.ms"},
    {Scope::consumer, "max-poll-records", "max.poll.records"},
});

// Normalizes a name: SPRING_KAFKA_PRODUCER_ACKS becomes spring.kafka.producer.acks, and
// properties[a.b] becomes properties.a.b.
std::string spring_name_of(const std::string& written) {
  const std::size_t variable = written.find("SPRING_");
  std::string name =
      variable == std::string::npos ? written : in_lower_case(written.substr(variable));
  if (variable != std::string::npos) std::ranges::replace(name, '_', '.');

  static const RE2 brackets(R"(\.?\[(.*)\])");
  RE2::Replace(&name, brackets, R"(.\1)");
  return name;
}

// Spring accepts durations such as 100, 100ms, 5s, 5S and 1m.
std::string in_milliseconds(const std::string& value) {
  const std::optional<Duration> time = parse_duration(in_lower_case(value));
  return time ? std::to_string(*time / 1ms) : value;
}

class SpringTranslator {
 public:
  /// Returns whether the statement is one of Spring's Kafka settings.
  bool translate(const Statement& written) {
    static const RE2 of_boot(
        R"(^spring\.kafka\.(?:(producer|consumer|streams|admin)\.)?(properties\.)?(.+)$)");
    static const RE2 binder(
        R"(^spring\.cloud\.stream\.kafka\.binder\.(?:(producer|consumer)[-.]?[pP]roperties\.)?(.+)$)");
    static const RE2 binding(
        R"(^spring\.cloud\.stream\.kafka\.(?:default|bindings\.[^.]+)\.(producer|consumer)\.(.+)$)");
    written_ = &written;
    const std::string name = spring_name_of(written.name);
    has_binder_ = has_binder_ || (name.starts_with("spring.cloud.stream.") &&
                                  name.find(".streams.") == std::string::npos);

    std::string client;
    std::string properties;
    std::string rest;
    if (RE2::FullMatch(name, of_boot, &client, &properties, &rest)) {
      add_of_boot(client, !properties.empty(), rest);
    } else if (RE2::FullMatch(name, binder, &client, &rest)) {
      add_of_binder(client, rest);
    } else if (RE2::FullMatch(name, binding, &client, &rest) && rest.starts_with(configuration)) {
      add(client, rest.substr(configuration.size()), of_binding);
    } else {
      return name.starts_with("spring.");
    }
    return true;
  }

  std::vector<Statement> finish() && {
    if (statements_.empty()) return {};
    // The listener container turns auto-commit off, and commits after each poll. The binder uses
    // acks=1.
    statements_.push_back(
        {Scope::consumer, "enable.auto.commit", "false", /*line=*/0, /*topic=*/"", implied});
    if (has_binder_)
      statements_.push_back({Scope::producer, "acks", "1", /*line=*/0, /*topic=*/"", implied});
    return std::move(statements_);
  }

 private:
  static constexpr std::string_view configuration = "configuration.";

  /// If `client` is empty, both the producer and the consumer get the setting, unless it belongs to
  /// only one of them.
  void add(const std::string& client, const std::string& name, SpringPrecedence precedence,
           std::string_view doubt = {}) {
    const std::vector<Scope> owners = scopes_with(name);
    for (const Scope scope : {Scope::producer, Scope::consumer}) {
      const bool is_foreign = !owners.empty() && std::ranges::count(owners, scope) == 0;
      if (client.empty() ? is_foreign : client != to_string(scope)) continue;

      Statement& added = statements_.emplace_back(*written_);
      added.scope = scope;
      added.name = name;
      added.precedence = precedence;
      if (!doubt.empty()) added.doubt = doubt;
    }
  }

  void add_of_boot(const std::string& client, bool is_property, const std::string& name) {
    if (is_property) return add(client, name, client.empty() ? common : of_client);

    for (const TypedSetting& setting : typed_settings) {
      if (client != to_string(setting.scope) || letters_of(name) != letters_of(setting.spring_name))
        continue;
      add(client, std::string(setting.kafka_name), typed);
      if (setting.kafka_name.ends_with(".ms"))
        statements_.back().value = in_milliseconds(written_->value);
      return;
    }

    for (const Scope scope : {Scope::producer, Scope::consumer}) {
      const Setting* meant = find_setting_loosely(scope, name);
      if (meant == nullptr || !(client.empty() || client == to_string(scope))) continue;
      return add(
          client, std::string(meant->name), implied,
          "is where Spring does not read it. It belongs under `properties`, with Kafka's spelling");
    }

    std::string dotted = name;
    std::ranges::replace(dotted, '-', '.');
    const bool is_of_listener = name.starts_with("listener.") || name.starts_with("template.");
    add(is_of_listener ? "consumer" : client, dotted, typed);
  }

  void add_of_binder(const std::string& client, const std::string& name) {
    if (!client.empty()) return add(client, name, of_binder_client);
    if (name.starts_with(configuration))
      return add("", name.substr(configuration.size()), of_binder);
    if (letters_of(name) == "requiredacks") return add("producer", "acks", common);
    if (name == "brokers") return add("", "bootstrap.servers", of_binder);

    // The value -1 selects the brokers' default.
    if (letters_of(name) != "replicationfactor" || written_->value == "-1") return;
    Statement& added = statements_.emplace_back(*written_);
    added.scope = Scope::topic;
    added.name = "replication.factor";
  }

  const Statement* written_ = nullptr;
  std::vector<Statement> statements_;
  bool has_binder_ = false;
};

}  // namespace

void mark_spring_profile(std::vector<Statement>& statements) {
  const auto names_profile = [](const Statement& one) {
    return one.name == "spring.profiles" || letters_of(one.name) == "springconfigactivateonprofile";
  };
  if (std::ranges::none_of(statements, names_profile)) return;
  for (Statement& statement : statements)
    statement.doubt = "applies only under a profile, and it is not known which one is active";
}

void translate_spring_names(SettingsFile& file) {
  SpringTranslator translator;
  std::vector<Statement> others;
  for (const Statement& statement : file.statements) {
    if (!translator.translate(statement)) others.push_back(statement);
  }

  std::vector<Statement> translated = std::move(translator).finish();
  if (translated.empty()) return;
  if (is_among(file.format, "properties YAML JSON variables")) {
    file.format = "Spring";
    // The application's other settings are ignored unless their names contain "kafka".
    std::erase_if(others, [](const Statement& one) {
      return in_lower_case(one.name).find("kafka") == std::string::npos;
    });
  }
  file.statements = std::move(translated);
  std::ranges::move(others, std::back_inserter(file.statements));
}

}  // namespace faultline::harness::assess
