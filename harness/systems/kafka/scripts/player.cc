#include "harness/systems/kafka/scripts/player.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/text.h"
#include "broker/client/admin/admin_users.h"
#include "broker/client/security.h"
#include "harness/systems/kafka/scripts/messages.h"
#include "harness/systems/kafka/scripts/rights.h"
#include "harness/systems/kafka/scripts/routing.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using client::ClientResult;
using script::Step;
using script::Value;

constexpr Duration step_repeated_after = 25ms;

// Removes a field that is an option for the player and not part of the request. Returns its text.
std::string take_option(Value& request, std::string_view option) {
  std::string text = request.text_of(option);
  std::erase_if(request.items, [&](const Value& field) { return field.name == option; });
  return text;
}

class Player {
 public:
  Player(Env& env, ConformanceTest& test, script::Test script,
         const client::ConnectionConfig& config)
      : env_(env),
        config_(config),
        test_(test),
        state_(test.state),
        script_(std::move(script)),
        tasks_(env.tasks) {
    for (const std::string& name : broker_names(state_.scenario))
      brokers_.push_back(state_.id_of(name));
    std::ranges::rotate(brokers_,
                        brokers_.begin() + test.random.between(0, std::ssize(brokers_) - 1));
    script_.variables = {{"name", test.name}, {"now", std::to_string(now_ms())}};
    script_.variables["small_segment"] =
        std::to_string(state_.traits.has_large_segments ? kafka_segment_bytes_min : 1024);
    for (std::size_t i = 0; i < std::min<std::size_t>(brokers_.size(), 3); ++i)
      script_.variables[std::array{"first", "second", "third"}[i]] = std::to_string(brokers_[i]);
  }

  ClientResult<> run() {
    while (const std::optional<Step> step = TRY(script_.next())) TRY(perform(*step));
    return {};
  }

 private:
  enum class Sender : std::uint8_t { super_user, own_user, unauthenticated };

  std::int64_t now_ms() const { return to_unix_ms(env_.clock.wall_now()); }
  // Other brokers have timers of their own, such as that of a follower's next fetch.
  Duration step_time_max() const { return state_.traits.has_known_timers ? 3s : 15s; }
  Time deadline() const { return after(env_.clock.now(), step_time_max()); }

  ClientResult<> perform(const Step& step) {
    if (step.verb == "requires") {
      const auto lacked = std::ranges::find_if_not(step.request.items,
                                                   [this](const Value& one) { return has(one); });
      if (lacked == step.request.items.end()) return {};
      const std::string need = (lacked->name.empty() ? "" : lacked->name + "=") + lacked->text;
      return test_.end_as(TestResult::Outcome::skipped,
                          "needs " + (need == "secure" ? "logins and ACLs" : need));
    }
    if (step.verb == "differs") return expect_difference(step);
    if (step.verb == "undo") {
      if (!has_differed_) TRY(script_.next());
      return {};
    }
    if (step.verb == "wait") {
      TRY(sleep_until(after(env_.clock.now(), step.request.number_of("ms", 0) * 1ms)));
    } else if (step.verb == "volatile" || step.verb == "durable") {
      volatile_since_ =
          step.verb == "volatile" ? std::optional(TRY(await_stability())) : std::nullopt;
    } else if (step.verb == "connect") {
      // A login's progress lives in its connection, which call() drops after a disturbance.
      volatile_since_ = TRY(await_stability());
      connections_.clear();
      sender_ = Sender::unauthenticated;
    } else if (step.verb == "needs" || step.verb == "with") {
      return perform_as_user(step);
    } else {
      if (sender_ != Sender::unauthenticated && test_.random.chance({1, 12}))
        TRY(test_.pause(400ms));
      return exchange(step);
    }
    return {};
  }

  // A program may respond to the next request as Kafka does, but our simulated broker may not.
  ClientResult<> expect_difference(const Step& step) {
    has_differed_ = false;
    if (!state_.traits.may_respond_like_kafka) return {};
    if (step.request.text_of("then") == "restart" && !test_.may_break_cluster)
      return test_.end_as(TestResult::Outcome::skipped, "may break the cluster");
    difference_ = step;
    return {};
  }

  // Returns whether the response is the one that `difference` states for Kafka.
  bool is_of_kafka(const Step& difference, const ClientResult<Value>& response) {
    if (response) return script_.accepts(difference, *response);
    const client::ClientError& error = response.error();
    const bool was_closed = !error.definite && (error.transport == Errc::closed ||
                                                error.transport == Errc::connection_reset);
    Value closed;
    closed.add("errors", Value::list_of({"CLOSED"}));
    return was_closed && script_.accepts(difference, closed);
  }

  ClientResult<> accept_difference(const Step& difference) {
    state_.run.count(rule_sets::responses);
    has_differed_ = true;
    TestResult& result = test_.result;
    const std::string why = difference.request.text_of("why");
    result.outcome = TestResult::Outcome::differs;
    if (!result.detail.contains(why)) result.detail += (result.detail.empty() ? "" : "; ") + why;

    const std::string then = difference.request.text_of("then");
    result.has_broken_cluster = then == "restart";
    if (result.has_broken_cluster) state_.run.leave_fault_model();
    return then.empty() ? ClientResult<>() : test_.end_as(result.outcome, result.detail);
  }

  // Returns whether the cluster meets one condition of a `requires` step.
  bool has(const Value& condition) const {
    if (condition.text == "secure") return state_.security != nullptr;
    if (condition.name == "brokers") return condition.text == std::to_string(brokers_.size());
    const std::string key = condition.text.substr(0, condition.text.find(':'));
    const std::string wanted = condition.text.substr(key.size() + 1);
    if (const auto number = integer_value<std::int64_t>(wanted))
      return server_number(state_.scenario, key) == *number;
    const auto stated = state_.spec.cluster.config.find(key);
    return stated != state_.spec.cluster.config.end() && stated->second.text == wanted;
  }

  // --- rights ---

  // Performs the next step as a user with the rights that `prefix` lists. For `needs`, first checks
  // that the step is denied if one right is withheld.
  ClientResult<> perform_as_user(const Step& prefix) {
    const Step step = TRY(script_.next()).value();
    if (state_.security == nullptr)
      return prefix.verb == "needs" ? perform(step) : ClientResult<>();

    std::vector<ScriptedRight> rights;
    for (const Value& right : prefix.request.items)
      rights.push_back(TRY(ScriptedRight::parse(right.text, test_.name)));

    sender_ = Sender::own_user;
    if (prefix.verb == "needs") {
      const ScriptedRight& withheld = rights[test_.random.below(rights.size())];
      TRY(grant(sample_acls(rights, &withheld, test_.name, test_.random)));
      TRY(exchange(step, TRY(script::parse_fields("errors=" + std::string(withheld.denial())))));
    }

    TRY(grant(prefix.verb == "needs" ? sample_acls(rights, nullptr, test_.name, test_.random)
                                     : exact_acls(rights, test_.name)));
    TRY(exchange(step));
    sender_ = Sender::super_user;
    return {};
  }

  ClientResult<> grant(const std::vector<acl::Binding>& bindings) {
    const Stability before = TRY(await_stability());
    if (own_user_ == nullptr) {
      const auto mechanism = test_.random.chance({1, 2}) ? sasl::Mechanism::scram_sha_256
                                                         : sasl::Mechanism::scram_sha_512;
      TRY(client::UserAdmin(test_.admin, env_.secrets)
              .set_password({test_.name, mechanism}, "secret", deadline()));
      own_user_ = std::make_shared<client::ClientSecurity>(*config_.security);
      own_user_->user = test_.name;
      own_user_->password = Secret("secret");
      own_user_->mechanism = mechanism;
      own_user_->salted = {};
    }

    TRY(test_.admin.delete_acls({{.principal = "User:" + test_.name}}, deadline()));
    if (!bindings.empty()) TRY(test_.admin.create_acls(bindings, deadline()));
    // After a disturbance, a request may have been sent twice.
    return was_disturbed(before) ? Error(Errc::cancelled) : ClientResult<>();
  }

  // --- one step ---

  ClientResult<Stability> await_stability() {
    const Time give_up =
        test_.is_alone ? after(env_.clock.now(), state_.scenario.liveness_bound) : no_deadline;
    while (!state_.stopping) {
      state_.view->refresh(test_.admin);
      const Stability stability = state_.view->stability();
      if (stability.is_settled) return stability;
      if (env_.clock.now() >= give_up)
        return Error(Errc::timed_out,
                     "the brokers did not agree on metadata with all replicas in sync");
      TRY(sleep_until(after(env_.clock.now(),
                            stability.is_healthy && state_.traits.has_known_timers ? 2ms : 20ms)));
    }
    return Error(Errc::cancelled);
  }

  bool was_disturbed(const Stability& before) const {
    const Stability stability = state_.view->stability();
    return !stability.is_healthy || stability.disturbances != before.disturbances;
  }

  // Returns the time within which a stable cluster must respond. It needs only a few round trips
  // and syncs, and waits for no timer.
  Duration prompt_time() const {
    const Scenario& scenario = state_.scenario;
    return 50ms + 30 * (scenario.network.latency.high + scenario.disk.write_latency.high +
                        scenario.disk.sync_latency.high);
  }

  /// Sends the step's request, retries after transient errors, and reports a wrong or late
  /// response. If `instead` is set, it replaces the step's expected pattern.
  ClientResult<> exchange(const Step& written, const std::optional<Value>& instead = std::nullopt) {
    Step step = written;
    const std::optional<Step> difference = std::exchange(difference_, std::nullopt);
    const auto api = std::ranges::find(protocol::apis, step.verb, &protocol::ApiInfo::name);
    if (api == protocol::apis.end())
      return Error(Errc::malformed, step.location + ": there is no request " + step.verb);

    const std::string at = take_option(step.request, "at");
    const Result<protocol::Version> version = sample_version(*api, step);
    if (!version && version.error() == Errc::unsupported)
      return test_.end_as(TestResult::Outcome::unsupported, version.error().detail);
    if (!version) return Error(Errc::malformed, step.location + ": " + version.error().detail);
    if (instead) step.pattern = *instead;
    note_settings(step);

    const Stability before = volatile_since_.value_or(TRY(await_stability()));
    std::string got;
    std::optional<client::ClientError> unsent;
    bool is_as_kafka = false;
    for (const Time give_up = deadline(); env_.clock.now() < give_up;) {
      Time sent{};
      const ClientResult<Value> response = call(api->key, *version, step, at, sent);
      if (!response && response.error().transport == Errc::malformed) return response.error();
      is_as_kafka = difference && is_of_kafka(*difference, response);
      if (is_as_kafka && difference->request.text_of("logs") == "exception")
        state_.run.provoked_mistakes.push_back({sent, env_.clock.now()});

      got = "in version " + std::to_string(*version) + " " +
            (response ? to_string(*response) : to_string(response.error()));
      // After a change of leaders, a follower may still pause because of a failed fetch.
      const Time all_fetch_at = after(before.settled_since, before.fetch_backoff);
      const bool is_late = state_.traits.has_known_timers && !step.is_awaited &&
                           env_.clock.now() - std::max(sent, all_fetch_at) > prompt_time();
      if (response && script_.accepts(step, *response)) {
        state_.run.count(step.is_awaited ? rule_sets::waits : rule_sets::responses);
        if (!is_late || was_disturbed(before)) return {};
        got = "that only after " + std::to_string((env_.clock.now() - sent) / 1ms) +
              " ms, in a stable cluster";
        break;
      }

      const bool was_not_sent =
          !response && response.error().definite && response.error().retriable();
      unsent = was_not_sent ? std::optional(response.error()) : std::nullopt;
      if (was_disturbed(before)) return Error(Errc::cancelled);
      if (!step.is_awaited && !was_not_sent && !(response && has_transient_error(*response))) break;
      TRY(sleep_until(after(env_.clock.now(), step_repeated_after)));
    }

    if (was_disturbed(before)) return Error(Errc::cancelled);
    // A step that waits has given the broker the time to respond as ours does.
    if (is_as_kafka) return accept_difference(*difference);
    if (difference) step.pattern = {Value::Kind::any_of, "", {step.pattern, difference->pattern}};
    // A program that could not be reached has given no response, right or wrong.
    if (unsent && unsent->is_transport() && test_.is_alone) return *unsent;
    return test_.fail(script_.refusal(step, test_.node, got));
  }

  // Samples a version that has all fields of the step and is within the step's option
  // versions=LOW-HIGH.
  Result<protocol::Version> sample_version(const protocol::ApiInfo& api, Step& step) {
    VersionRange range{api.min_version, api.max_version};
    if (const std::string stated = take_option(step.request, "versions"); !stated.empty()) {
      range.low =
          integer_value<protocol::Version>(stated.substr(0, stated.find('-'))).value_or(range.low);
      range.high = integer_value<protocol::Version>(stated.substr(stated.find('-') + 1))
                       .value_or(range.high);
    }
    TRY(narrow_versions(range, step.request, protocol::request_of(api.key).type));
    TRY(narrow_versions(range, step.pattern, protocol::response_of(api.key).type));
    if (range.low > range.high) return Error(Errc::malformed, "no version has all of these fields");

    const VersionRange wanted = range;
    while (range.low <= range.high && !state_.view->lists(api.key, range.low)) ++range.low;
    while (range.low <= range.high && !state_.view->lists(api.key, range.high)) --range.high;
    if (range.low > range.high)
      return Error(Errc::unsupported,
                   state_.view->lists(api.key)
                       ? fmt::format("{} in version {} to {}", api.name, wanted.low, wanted.high)
                       : std::string(api.name));
    return static_cast<protocol::Version>(
        test_.random.between(std::int64_t{range.low}, std::int64_t{range.high}));
  }

  // Records the topic settings of a step that is expected to succeed, so that the monitors use them
  // for the test's topic.
  void note_settings(const Step& step) {
    const Value* const named =
        step.request.find(step.verb == "CreateTopics" ? "topics" : "resources");
    if (named == nullptr || step.pattern.find("errors")->kind != Value::Kind::list ||
        !step.pattern.find("errors")->items.empty())
      return;

    for (const Value& topic : named->as_list()) {
      if (topic.number_of("resource_type", 0) ==
          static_cast<std::int64_t>(client::ResourceType::broker))
        note_broker_settings(topic);
      if (topic.text_of("name", topic.text_of("resource_name")) != test_.name) continue;
      const auto made = state_.made_topics.find(test_.name);
      MadeSettings settings = made == state_.made_topics.end() ? MadeSettings() : made->second;
      if (const Value* const configs = topic.find("configs")) {
        for (const Value& config : configs->as_list()) {
          if (config.number_of("config_operation", 0) == 0)
            settings[config.text_of("name")] = config.text_of("value");
        }
      }
      state_.topics.note_made(test_.name, std::move(settings));
    }
  }

  void note_broker_settings(const Value& resource) {
    if (resource.find("configs") == nullptr) return;
    std::vector<std::string>& keys = test_.left_behind[resource.text_of("resource_name")];
    for (const Value& config : resource.find("configs")->as_list()) {
      const std::string key = config.text_of("name");
      if (config.number_of("config_operation", 0) == 0 && std::ranges::count(keys, key) == 0)
        keys.push_back(key);
    }
  }

  // --- the wire ---

  ClientResult<std::int32_t> broker_for(protocol::ApiKey request, const std::string& at) {
    if (const std::optional<std::int32_t> id = integer_value<std::int32_t>(at)) return *id;
    if (sender_ == Sender::unauthenticated) return brokers_.front();
    const Recipient recipient = recipient_of(request);
    const bool is_of_group = recipient == Recipient::group_coordinator;
    if (is_of_group || recipient == Recipient::transaction_coordinator) {
      const auto kind =
          is_of_group ? client::CoordinatorKind::group : client::CoordinatorKind::transaction;
      return client::Coordinator(test_.cluster, kind, test_.name).find(deadline());
    }
    if (recipient == Recipient::leader && state_.made_topics.contains(test_.name)) {
      const ClientResult<client::TopicMetadata> topic =
          test_.admin.describe_topic(test_.name, deadline());
      if (topic) return topic->partitions.at(0).leader;
    }
    return brokers_[test_.random.below(brokers_.size())];
  }

  ClientResult<client::Connection*> connection_to(std::int32_t broker) {
    std::unique_ptr<client::Connection>& kept = connections_[{sender_, broker}];
    if (kept != nullptr && kept->usable()) return kept.get();

    client::ConnectionConfig config = config_;
    config.request_timeout = step_time_max();
    // Create the TLS context now, so that copies of the security settings share it.
    if (config_.security != nullptr) TRY(config_.security->tls_context(env_));
    if (sender_ == Sender::own_user) config.security = own_user_;
    if (sender_ == Sender::unauthenticated) {
      const auto tls_only = std::make_shared<client::ClientSecurity>(*config_.security);
      tls_only->protocol = protocol::SecurityProtocol::ssl;
      config.security = tls_only;
    }

    kept = TRY(client::Connection::open(env_, tasks_, {state_.node_of(broker), broker_port}, config,
                                        deadline()));
    return kept.get();
  }

  ClientResult<Value> call(protocol::ApiKey api, protocol::Version version, const Step& step,
                           const std::string& at, Time& sent) {
    if (const std::uint64_t count = state_.view->stability().disturbances;
        std::exchange(disturbances_, count) != count)
      connections_.clear();
    client::Connection* const connection = TRY(connection_to(TRY(broker_for(api, at))));

    const protocol::AnyMessage& request = protocol::request_of(api);
    const protocol::AnyMessage::Object message = TRY(message_of(request, step.request, now_ms()));
    sent = env_.clock.now();
    codec::Reader reader(
        TRY(connection->call(api, version, request.type, message.get(), {deadline()})));
    const protocol::AnyMessage& response = protocol::response_of(api);
    return value_of(response, TRY(response.decode(reader, version)), version);
  }

  // These members never change.
  Env& env_;
  const client::ConnectionConfig& config_;
  ConformanceTest& test_;
  RunState& state_;
  std::vector<std::int32_t> brokers_;
  // These members change, and exist only in memory.
  script::Test script_;
  std::uint64_t disturbances_ = 0;  // The disturbance count when the connections were opened.
  // This is set while the test relies on state that a broker has only in memory.
  std::optional<Stability> volatile_since_;
  std::optional<Step> difference_;  // The `differs` of the next request.
  bool has_differed_ = false;       // Whether the last such request got Kafka's response.
  Sender sender_ = Sender::super_user;
  std::shared_ptr<client::ClientSecurity> own_user_;
  TaskGroup tasks_;
  std::map<std::pair<Sender, std::int32_t>, std::unique_ptr<client::Connection>> connections_;
};

}  // namespace

ClientResult<> play_script(Env& env, ConformanceTest& test, script::Test script,
                           const client::ConnectionConfig& config) {
  return Player(env, test, std::move(script), config).run();
}

}  // namespace faultline::harness
