#include "harness/systems/broker/assess/setup.h"

#include <fmt/format.h>

#include <algorithm>

namespace faultline::harness::assess {
namespace {

// Returns whether a setting has no effect, given the other settings.
bool is_without_effect(const Setup& setup, const Key& key, const std::string& value) {
  const bool is_librdkafka = setup.librdkafka.contains(key.scope);
  // librdkafka only forwards request.timeout.ms to the broker. Its own timeout is
  // socket.timeout.ms.
  if (key.name == "request.timeout.ms") return is_librdkafka;
  if (key.name == "socket.timeout.ms" || key.name == "enable.auto.offset.store")
    return !is_librdkafka;
  if (key.name == "auto.offset.reset") return value == "none";
  const bool is_classic_only = key.name == "session.timeout.ms" ||
                               key.name == "heartbeat.interval.ms" ||
                               key.name == "partition.assignment.strategy";
  return is_classic_only && setup.text(Scope::consumer, "group.protocol") == "consumer";
}

}  // namespace

std::optional<std::string> Setup::text(Scope scope, std::string_view name) const {
  const auto found = values.find({scope, std::string(name)});
  return found == values.end() ? std::nullopt : std::optional(found->second);
}

std::optional<std::int64_t> Setup::number(Scope scope, std::string_view name) const {
  const std::optional<std::string> stated = text(scope, name);
  return stated ? std::optional<std::int64_t>(std::stoll(*stated)) : std::nullopt;
}

std::vector<std::string> ignored_names(const Setup& setup, Scope scope) {
  std::vector<std::string> names;
  for (const Key& key : setup.ignored) {
    if (key.scope == scope) names.push_back(key.name);
  }
  for (const auto& [key, value] : setup.values) {
    if (key.scope == scope && is_without_effect(setup, key, value)) names.push_back(key.name);
  }
  return names;
}

std::string to_string(const Change& change) {
  if (change.key == commit_order_key) return std::string(change.needs) + " (consumer)";
  return fmt::format("{}={} ({}{}{})", change.key.name, change.value, to_string(change.key.scope),
                     change.needs.empty() ? "" : ", ", change.needs);
}

Setup with_changes(Setup setup, std::span<const Change> changes) {
  for (const Change& change : changes) {
    if (change.key == rack_key) {
      setup.racks = std::min<std::int64_t>(setup.brokers, 3);
    } else if (change.key == commit_order_key) {
      setup.commits_first = false;
    } else {
      setup.values[change.key] = change.value;
    }
  }
  return setup;
}

}  // namespace faultline::harness::assess
