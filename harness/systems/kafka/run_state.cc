#include "harness/systems/kafka/run_state.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include "broker/client/connection.h"
#include "harness/run/client_pause.h"
#include "harness/systems/kafka/clients/old_versions.h"
#include "harness/systems/kafka/cluster/secure_cluster.h"
#include "harness/systems/kafka/error_causes.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/subjects.h"

namespace faultline::harness {

namespace {

// Kafka clients wait up to a second between attempts, which is too long for a run of a few seconds.
constexpr BackoffConfig quick_backoff{10ms, 200ms};

bool is_refused_login(protocol::ErrorCode code) {
  using enum protocol::ErrorCode;
  return code == sasl_authentication_failed || code == unsupported_sasl_mechanism ||
         code == illegal_sasl_state;
}

}  // namespace

bool is_unlisted(const client::ClientError& error) { return !error.unlisted_request.empty(); }

RunState::RunState(Run& of_run)
    : WorkloadState(of_run.scenario, of_run.world.root_random(), BrokersOf::scenario),
      run(of_run),
      seed(run.seed),
      world(run.world),
      seen_inside(scenario.tolerate, findings_spelled_out) {
  if (spec.cluster.first_brokers == 0) return;
  const std::vector<std::string> brokers = broker_names(scenario);
  absent_brokers.insert(brokers.begin() + spec.cluster.first_brokers, brokers.end());
}

Duration RunState::within_workload(Duration pause) const { return within_run(run, pause); }

bool RunState::needs_sizes() const {
  return std::ranges::any_of(spec.topics, [this](const Topic& topic) {
    return topics[topic.name].retention_bytes.has_value();
  });
}

// The log start of other brokers is known only at the end, when the checker compares it.
bool RunState::may_be_deleted(const TopicPartition& partition, std::int64_t offset) const {
  const auto deleted = deleted_below.find(partition);
  return !traits.reports_deletions || (deleted != deleted_below.end() && offset < deleted->second);
}

void RunState::topic_goes(const std::string& topic, const std::string& node) {
  remade.goes(topic, node);
  for (auto one = deleted_below.lower_bound({topic, INT32_MIN});
       one != deleted_below.end() && one->first.topic == topic; ++one)
    note_entry(history_partition(one->first), one->second);
  erase_topic(acknowledged, topic);
  forget_deletions(topic);
}

std::string RunState::node_of(std::int32_t broker) const {
  for (const auto& [node, id] : stated_ids_) {
    if (id == broker) return node;
  }
  return broker_called(broker);
}

std::int32_t RunState::id_of(const std::string& server) const {
  const auto stated = stated_ids_.find(server);
  return stated == stated_ids_.end() ? server_id(server) : stated->second;
}

bool RunState::has_lost_cluster() const {
  return traits.is_sole_broker && world.faults().count_of(sim::FaultKind::wipe) > 0;
}

// Each finding gets the period in which to look for its causes: the last few seconds, or the whole
// run for a finding of the final audit.
void RunState::report(std::vector<checkers::Finding> findings) {
  if (findings.empty() || run.is_beyond_fault_model()) return;
  if (run.skips(has_lost_cluster(),
                "findings after the wipe of a sole broker, because its new cluster uses all "
                "numbers again")) {
    std::erase_if(findings, [](const checkers::Finding& finding) {
      return finding.anomaly != checkers::anomaly::acknowledged_not_durable;
    });
  }
  for (checkers::Finding& finding : findings) {
    finding.seen =
        checkers::Sighting{auditing ? Time{} : after(now(), -sighting_background), now()};
  }
  seen_inside.add(std::move(findings));
}

void RunState::report(const checkers::RuleSet& set, std::vector<checkers::Finding> findings,
                      std::uint64_t things) {
  run.count(set, things);
  report(std::move(findings));
}

void RunState::check_error(const std::string& node, const client::ClientError& error) {
  errors.note(error);
  if (is_unlisted(error) && traits.may_lack_requests) return;
  const bool unforeseen = error.code == protocol::ErrorCode::unknown_server_error;
  const bool nonsense = error.is_transport() &&
                        (error.transport == Errc::malformed ||
                         error.transport == Errc::unsupported || error.transport == Errc::internal);
  if (unforeseen || nonsense) unexpected_error_at(node, error);
}

void RunState::check_coordinator_error(const std::string& node, const client::ClientError& error) {
  if (error.code == protocol::ErrorCode::producer_fenced ||
      error.code == protocol::ErrorCode::invalid_producer_epoch)
    errors.count_fenced_call();
  if (is_refused_login(error.code)) unexpected_error_at(node, error);
  check_error(node, error);
}

void RunState::observe(const std::string& node, const client::ObservedCall& call) {
  using protocol::ErrorCode;
  ClientPast& past = errors.past_of(node);
  // check_error() reports UNKNOWN_SERVER_ERROR, for any client.
  if (call.code && call.code != ErrorCode::none && call.code != ErrorCode::unknown_server_error) {
    const auto holds = [&](ErrorCause cause) {
      const bool is_so = cause_holds(cause, *this, node, call);
      // The table names this cause last, so no other one holds.
      if (is_so && cause == ErrorCause::late_init) past.blame_late_init();
      return is_so;
    };
    if (std::optional<std::string> mistake = mistake_in_response(call, holds)) {
      std::string variant =
          fmt::format("fatal-error/{}/{}", protocol::to_string(call.api), to_string(*call.code));
      // A client may retry such a code many times a second.
      errors.add_once({now(), node, std::move(variant), *std::move(mistake)});
    }
  }
  past.note(call, now());
}

void RunState::unexpected_error_at(const std::string& node, const client::ClientError& error,
                                   const std::string& context) {
  unexpected_error(node, "client-error/" + std::string(code_name(error)),
                   context + to_string(error));
}

client::ClusterConfig RunState::cluster_config(const std::string& client_id,
                                               Duration request_timeout) const {
  client::ClusterConfig config;
  for (const std::string& broker : broker_names(scenario))
    config.bootstrap.push_back({broker, broker_port});
  config.connection.client_id = client_id;
  config.connection.request_timeout = request_timeout;
  config.connection.setup_timeout = request_timeout;
  if (security != nullptr) config.connection.security = security->super_user();
  config.retry = quick_backoff;
  config.reconnect = quick_backoff;
  config.auto_create_topics_allowed = false;
  return config;
}

client::ClusterConfig RunState::observed_config(const std::string& client_id,
                                                Duration request_timeout) {
  client::ClusterConfig config = cluster_config(client_id, request_timeout);
  config.observer = [this, client_id](const client::ObservedCall& call) {
    observe(client_id, call);
  };
  return config;
}

client::ClusterConfig RunState::application_config(const std::string& client_id,
                                                   Duration request_timeout) {
  client::ClusterConfig config = observed_config(client_id, request_timeout);
  if (spec.old_versions)
    sample_versions(config.connection, client_source(client_id).stream("versions"));

  if (!traits.has_java_clients) return config;
  const client::ClusterConfig java;
  config.connection.setup_timeout = java.connection.setup_timeout;
  config.retry = java.retry;
  config.reconnect = java.reconnect;
  config.like_java = true;
  return config;
}

std::vector<std::string_view> RunState::topic_values(std::string_view topic, std::string_view key,
                                                     std::string_view broker_key,
                                                     std::string_view standard) const {
  const auto made = made_topics.find(topic);
  return harness::topic_values(scenario, topic, key, broker_key, standard,
                               made == made_topics.end() ? nullptr : &made->second);
}

}  // namespace faultline::harness
