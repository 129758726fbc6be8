#include "harness/systems/kafka/assess/setup.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/properties.h"
#include "base/suggest.h"
#include "base/text.h"
#include "broker/config/config_table.h"

namespace faultline::harness::assess {
namespace {

// What stands for the names of lines that may be pieces of a password or a key.
constexpr std::string_view unnamed = "(lines that are no settings)";

struct Modelled {
  Scope scope;
  std::string_view name;
  std::int64_t min = 0;  // of a number
  std::int64_t max = INT32_MAX;
  /// If the value is no number: the words, with blanks between them. "a=b" is a word that means the same as b.
  std::string_view words{};
  std::string_view librdkafka_names{};  // with blanks between them
};

constexpr std::string_view flag = "true false 1=true 0=false";
constexpr std::string_view any_text = "*";  // plain_value() reduces it to a word

using enum Scope;
constexpr auto modelled_settings = std::to_array<Modelled>({
    {broker, "default.replication.factor", -1},
    {broker, "num.partitions", 1},
    {broker, "min.insync.replicas", 1},
    {broker, "unclean.leader.election.enable", 0, 0, flag},
    {broker, "log.flush.interval.messages", 1, INT64_MAX},
    {broker, "log.flush.interval.ms", 0, INT64_MAX},
    {broker, "replica.lag.time.max.ms", 1},
    {broker, "replica.fetch.wait.max.ms", 1},
    {broker, "broker.session.timeout.ms", 1},
    {broker, "broker.heartbeat.interval.ms", 1},
    {broker, "controller.quorum.fetch.timeout.ms", 10},
    {broker, "auto.leader.rebalance.enable", 0, 0, flag},
    {broker, "leader.imbalance.check.interval.seconds", 1},
    {broker, "offsets.topic.replication.factor", 1},
    {broker, "offsets.commit.timeout.ms", 1},
    {broker, "group.initial.rebalance.delay.ms"},
    {broker, "group.min.session.timeout.ms", 1},
    {broker, "group.max.session.timeout.ms", 1},
    {broker, "group.consumer.session.timeout.ms", 1},
    {broker, "group.consumer.heartbeat.interval.ms", 1},
    {broker, "controlled.shutdown.enable", 0, 0, flag},
    {broker, "process.roles", 0, 0, any_text},
    {topic, "replication.factor", 1},
    {topic, "partitions", 1},
    {topic, "min.insync.replicas", 1},
    {topic, "unclean.leader.election.enable", 0, 0, flag},
    {topic, "flush.messages", 1, INT64_MAX},
    {topic, "flush.ms", 0, INT64_MAX},
    {producer, "acks", 0, 0, "all -1=all 1 0", "request.required.acks"},
    {producer, "enable.idempotence", 0, 0, flag},
    {producer, "retries", 0, INT32_MAX, "", "message.send.max.retries"},
    {producer, "linger.ms", 0, INT32_MAX, "", "queue.buffering.max.ms"},
    {producer, "max.in.flight.requests.per.connection", 1, INT32_MAX, "", "max.in.flight"},
    {producer, "delivery.timeout.ms", 0, INT32_MAX, "", "message.timeout.ms"},
    {producer, "request.timeout.ms", 1},
    {producer, "socket.timeout.ms", 1},
    {producer, "metadata.max.age.ms", 1, INT32_MAX, "", "topic.metadata.refresh.interval.ms"},
    {producer, "compression.type", 0, 0, "none gzip snappy lz4 zstd", "compression.codec"},
    {consumer, "enable.auto.commit", 0, 0, flag},
    {consumer, "enable.auto.offset.store", 0, 0, flag},
    {consumer, "auto.commit.interval.ms", 1},
    {consumer, "auto.offset.reset", 0, 0,
     "earliest latest none smallest=earliest beginning=earliest largest=latest end=latest error=none by_duration=none"},
    {consumer, "group.protocol", 0, 0, "classic consumer"},
    {consumer, "partition.assignment.strategy", 0, 0, any_text},
    {consumer, "group.instance.id", 0, 0, any_text},
    {consumer, "session.timeout.ms", 1},
    {consumer, "heartbeat.interval.ms", 1},
    {consumer, "max.poll.interval.ms", 1},
    {consumer, "max.poll.records", 1},
    {consumer, "request.timeout.ms", 1},
    {consumer, "socket.timeout.ms", 1},
    {consumer, "metadata.max.age.ms", 1, INT32_MAX, "", "topic.metadata.refresh.interval.ms"},
});

// Common settings that only librdkafka has, besides its other names for modelled ones.
constexpr std::string_view signs_of_librdkafka =
    "socket.timeout.ms enable.auto.offset.store metadata.broker.list sasl.username sasl.password sasl.mechanisms ssl.ca.location "
    "ssl.key.location queue.buffering.max.messages queue.buffering.max.kbytes batch.num.messages message.max.bytes "
    "socket.keepalive.enable enable.partition.eof statistics.interval.ms fetch.wait.max.ms "
    "queued.min.messages debug";

bool is_in(std::string_view words, std::string_view word) { return std::ranges::count(list_items(words, " "), word) > 0; }

const Modelled* find_modelled(Scope scope, std::string_view name) {
  const auto* found = std::ranges::find_if(modelled_settings, [&](const Modelled& one) {
    return one.scope == scope && (one.name == name || (!name.empty() && is_in(one.librdkafka_names, name)));
  });
  return found == modelled_settings.end() ? nullptr : found;
}

// Kafka's names are lower case, and all but a few have dots. A line of a key file or a password rarely looks like that.
bool looks_like_setting(std::string_view name) {
  const bool has_plain_letters = name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string_view::npos;
  return has_plain_letters &&
         (name.find('.') != std::string_view::npos || is_in("listeners partitioner debug ack acks retry retries", name));
}

// Connect, MirrorMaker and Spring put a prefix before the settings of their clients, and Spring writes hyphens for dots.
std::string without_prefix(Scope scope, std::string_view name) {
  const std::string word = std::string(to_string(scope)) + ".";
  const std::size_t at = name.rfind(word);
  if (at == std::string_view::npos || (scope != producer && scope != consumer)) return std::string(name);
  std::string_view rest = name.substr(at + word.size());
  for (const std::string_view further : {"override.", "properties."}) {
    if (rest.starts_with(further)) rest.remove_prefix(further.size());
  }
  std::string plain(rest);
  std::ranges::replace(plain, '-', '.');
  return std::string(find_modelled(scope, plain) != nullptr ? plain : name);
}

std::string plain_value(std::string_view name, const std::string& capitals) {
  const auto has = [&](std::string_view word) { return capitals.find(word) != std::string::npos; };
  if (name == "process.roles") return has("BROKER") && has("CONTROLLER") ? "broker,controller" : "broker";
  if (name == "group.instance.id") return capitals.empty() ? "" : "(set)";
  // A group rebalances cooperatively only if each of its strategies can.
  const auto strategies = list_items(capitals);
  const auto is_cooperative = [](std::string_view one) { return one.find("COOPERATIVE") != std::string_view::npos; };
  return !strategies.empty() && std::ranges::all_of(strategies, is_cooperative) ? "cooperative" : "eager";
}

Result<std::string> checked_value(const Modelled& setting, std::string_view name, std::string_view value) {
  if (setting.words == any_text) return plain_value(setting.name, in_capitals(value));
  if (setting.words.empty()) {
    // librdkafka takes fractions of a millisecond for linger.ms.
    const std::string_view whole = setting.name == "linger.ms" ? value.substr(0, value.find('.')) : value;
    const Result<std::int64_t> number = config_detail::parse_integer(name, whole, setting.min, setting.max);
    if (number) return std::to_string(*number);
    return Error(Errc::invalid_argument, fmt::format("{}: expected a number from {} to {}", name, setting.min, setting.max));
  }
  if (value.starts_with("by_duration:")) value = "by_duration";
  std::string expected;
  for (const std::string_view word : list_items(setting.words, " ")) {
    const std::size_t equals = word.find('=');
    if (in_capitals(word.substr(0, equals)) == in_capitals(value)) return std::string(word.substr(equals + 1));
    if (equals == std::string_view::npos) expected += fmt::format("{}{}", expected.empty() ? "" : ", ", word);
  }
  return Error(Errc::invalid_argument, fmt::format("{}: expected one of {}", name, expected));
}

// Only a name that is one or two letters off is taken for a mistake: many real settings resemble each other.
std::string misspelt_setting(Scope scope, std::string_view name) {
  std::vector<std::string_view> known;
  for (const Modelled& one : modelled_settings) {
    if (one.scope == scope) known.push_back(one.name);
  }
  const std::string_view closest = closest_word(name, known);
  const auto head = std::ranges::mismatch(name, closest).in1 - name.begin();
  const auto tail = std::mismatch(name.rbegin(), name.rend(), closest.rbegin(), closest.rend()).first - name.rbegin();
  return std::max(std::ssize(name), std::ssize(closest)) - head - tail <= 2 ? std::string(closest) : std::string();
}

// Whether a modelled setting means nothing beside the others.
bool is_without_effect(const Setup& setup, const Key& key, const std::string& value) {
  const bool is_librdkafka = setup.librdkafka.contains(key.scope);
  // librdkafka only passes request.timeout.ms on to the broker. It waits for socket.timeout.ms.
  if (key.name == "request.timeout.ms") return is_librdkafka;
  if (key.name == "socket.timeout.ms" || key.name == "enable.auto.offset.store") return !is_librdkafka;
  if (key.name == "auto.offset.reset") return value == "none";
  const bool is_of_classic =
      key.name == "session.timeout.ms" || key.name == "heartbeat.interval.ms" || key.name == "partition.assignment.strategy";
  return is_of_classic && setup.text(consumer, "group.protocol") == "consumer";
}

}  // namespace

std::string_view to_string(Scope scope) {
  return std::array{"broker", "topic", "producer", "consumer"}[static_cast<std::size_t>(scope)];
}

std::optional<std::string> Setup::text(Scope scope, std::string_view name) const {
  const auto found = values.find({scope, std::string(name)});
  return found == values.end() ? std::nullopt : std::optional(found->second);
}

std::optional<std::int64_t> Setup::number(Scope scope, std::string_view name) const {
  const std::optional<std::string> stated = text(scope, name);
  return stated ? std::optional<std::int64_t>(std::stoll(*stated)) : std::nullopt;
}

bool is_modelled(Scope scope, std::string_view name) { return find_modelled(scope, name) != nullptr; }

Result<> add_setting(Setup& setup, Scope scope, std::string_view written, std::string_view value) {
  const std::string name = without_prefix(scope, written);
  const Modelled* setting = find_modelled(scope, name);
  for (const Modelled& one : modelled_settings) {
    if (one.scope == scope && one.name != name && in_capitals(one.name) == in_capitals(name))
      return Error(Errc::invalid_argument, fmt::format("Kafka knows {} only in small letters", one.name));
  }
  if (name == "process.roles" && scope == broker && in_capitals(value) == "CONTROLLER")
    return Error(Errc::invalid_argument, "process.roles: this is the file of a controller; give that of a broker");
  const bool is_client = scope == producer || scope == consumer;
  const bool has_word_of_librdkafka = name == "auto.offset.reset" && is_in("smallest largest beginning end error", value);
  if (is_client && (is_in(signs_of_librdkafka, name) || has_word_of_librdkafka || (setting != nullptr && setting->name != name)))
    setup.librdkafka.insert(scope);
  if (setting == nullptr) {
    const bool may_be_shown = looks_like_setting(name);
    setup.left_out[{scope, may_be_shown ? name : std::string(unnamed)}] = may_be_shown ? misspelt_setting(scope, name) : "";
    return {};
  }
  const Key key{scope, std::string(setting->name)};
  // These mean "all the time" or "never", which the simulated clients cannot do.
  if (is_in("metadata.max.age.ms auto.commit.interval.ms", key.name) && is_in("0 -1", value)) {
    setup.left_out[{scope, name}] = "";
    return {};
  }
  setup.values[key] = TRY(checked_value(*setting, name, value));
  if (setup.values[key].empty()) setup.values.erase(key);
  return {};
}

Result<> add_properties(Setup& setup, Scope scope, std::string_view file_name, std::string_view text) {
  return parse_properties(file_name, text,
                          [&](std::string_view name, std::string_view value) { return add_setting(setup, scope, name, value); });
}

std::vector<std::string> not_modelled(const Setup& setup, Scope scope) {
  std::vector<std::string> names;
  for (const auto& [key, meant] : setup.left_out) {
    if (key.scope == scope) names.push_back(meant.empty() ? key.name : fmt::format("{} ({}?)", key.name, meant));
  }
  for (const auto& [key, value] : setup.values) {
    if (key.scope == scope && is_without_effect(setup, key, value)) names.push_back(key.name);
  }
  return names;
}

}  // namespace faultline::harness::assess
