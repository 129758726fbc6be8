#include "harness/systems/kafka/workloads/conformance.h"

#include <algorithm>

#include "broker/client/consumer/consumer.h"
#include "broker/protocol/messages/produce.h"
#include "harness/systems/kafka/workloads/setup_load.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using client::ClientResult;
using protocol::ErrorCode;

constexpr Duration conformance_call_time = 3s;
constexpr Duration conformance_poll_interval = 100ms;
// This time counts from the healing of the faults. A test that waits this long leaves the rest of
// `liveness.bound` for the final check.
constexpr Duration promised_within = 12s;

// After a wall clock is set back, records and transactions may not expire in time.
bool steps_clocks(const Scenario& scenario) {
  return std::ranges::count(scenario.faults, FaultKind::clock_step, &FaultSpec::kind) > 0;
}

// Returns whether the error is inconclusive. For example, a replaced coordinator may still respond,
// although it does not know the test's group or members.
bool proves_nothing(const client::ClientError& error) {
  return error.retriable() || error.is_transport() || error.code == ErrorCode::group_id_not_found ||
         error.code == ErrorCode::unknown_member_id || error.code == ErrorCode::illegal_generation;
}

}  // namespace

ConformanceTest::ConformanceTest(Env& env, RunState& run_state, const std::string& sender,
                                 client::Admin& of_node, RandomStream& stream, std::uint32_t number,
                                 ScriptSettings& of_admin)
    : state(run_state),
      admin(of_node),
      cluster(of_node.cluster()),
      random(stream),
      name("conformance-" + std::to_string(number)),
      partition{name, 0},
      node(sender),
      left_behind(of_admin),
      env_(env) {}

void ConformanceTest::clean_up() {
  if (state.made_topics.contains(name))
    static_cast<void>(admin.delete_topic(name, after(env_.clock.now(), state.own_timeout())));
}

client::CallOptions ConformanceTest::soon() const {
  return {.deadline = after(env_.clock.now(), conformance_call_time)};
}

ClientResult<> ConformanceTest::pause(Duration at_most) {
  TRY(sleep_until(after(env_.clock.now(), random.between(Duration{}, at_most))));
  return {};
}

ClientResult<> ConformanceTest::end_as(TestResult::Outcome outcome, std::string detail) {
  has_ended_ = true;
  result.outcome = outcome;
  result.detail = std::move(detail);
  return Error(Errc::cancelled);
}

ClientResult<> ConformanceTest::fail(checkers::Finding finding) {
  std::string text = to_text(finding.sentence);
  state.report({std::move(finding)});
  return end_as(TestResult::Outcome::failed, std::move(text));
}

ClientResult<> ConformanceTest::expect(bool holds, std::string_view variant,
                                       std::string_view what) {
  state.run.count(rule_sets::responses);
  if (holds) return {};
  return fail({.anomaly = std::string(checkers::anomaly::wrong_response),
               .sentence = checkers::say("in {}, {} expected that {}", name, node, what),
               .variant = std::string(variant)});
}

ClientResult<> ConformanceTest::expect_error(const ClientResult<>& outcome,
                                             std::initializer_list<ErrorCode> codes,
                                             std::string_view variant, std::string_view what) {
  const bool is_expected = !outcome && std::ranges::count(codes, outcome.error().code) > 0;
  if (!outcome && !is_expected && proves_nothing(outcome.error())) return outcome;
  return expect(
      is_expected, variant,
      std::string(what) + ", and got " + (outcome ? "no error" : to_string(outcome.error())));
}

ClientResult<> ConformanceTest::eventually(std::string_view variant, std::string_view what,
                                           const std::function<ClientResult<bool>()>& has_happened,
                                           Duration timer) {
  const Duration within =
      state.traits.has_known_timers ? promised_within : timer + state.scenario.liveness_bound;
  for (Time give_up = no_deadline; env_.clock.now() < give_up;) {
    const ClientResult<bool> response = has_happened();
    if (!response && !response.error().retriable()) return response.error();
    if (response && *response) {
      state.run.count(rule_sets::waits);
      return {};
    }
    if (state.stopping || is_alone) give_up = std::min(give_up, after(env_.clock.now(), within));
    TRY(sleep_until(after(env_.clock.now(), conformance_poll_interval)));
  }

  if (steps_clocks(state.scenario)) return Error(Errc::cancelled);
  return fail({.anomaly = std::string(checkers::anomaly::never_happened),
               .sentence = checkers::say(
                   "in {}, {} expected that {}; that had not happened {}", name, node, what,
                   std::to_string(within / 1s) + (is_alone ? " s later" : " s after the healing")),
               .variant = std::string(variant)});
}

ClientResult<> ConformanceTest::create_topic(std::int32_t partitions,
                                             std::map<std::string, std::string> configs) {
  const auto replicas = static_cast<std::int16_t>(
      random.between(std::int64_t{1}, replication_of(state.scenario, Topic())));
  state.topics.note_made(name, configs);
  return admin.create_topic({name, partitions, replicas, std::move(configs)},
                            after(env_.clock.now(), state.own_timeout()));
}

ClientResult<std::int64_t> ConformanceTest::produce(const std::string& key,
                                                    const std::optional<std::string>& value,
                                                    const client::BatchNumber& number,
                                                    protocol::Version version_max) {
  client::ProducerRecord record;
  record.key = Slice::copy_of(key);
  if (value) record.value = Slice::copy_of(*value);
  record.timestamp_ms = to_unix_ms(env_.clock.wall_now());

  const bool is_transactional = number.producer_id != protocol::no_producer_id;
  protocol::ProduceRequest request;
  if (is_transactional) request.transactional_id = name;
  request.acks = -1;
  request.timeout_ms = client::wire_milliseconds(state.own_timeout());
  request.topic_data.push_back({name, {}});
  request.topic_data.back().partition_data.push_back(
      {0, TRY(client::encode_batch(std::span(&record, 1), protocol::Codec::none, number,
                                   is_transactional))});

  const client::Leader leader = TRY(cluster.leader(partition, soon().deadline));
  const auto response = TRY(cluster.call(leader.broker, request, {soon().deadline, version_max}));
  const auto& written = response.responses.at(0).partition_responses.at(0);
  if (written.error_code == ErrorCode::none) return written.base_offset;

  const bool is_unknown_there = written.error_code == ErrorCode::unknown_topic_or_partition;
  if (is_unknown_there || written.error_code == ErrorCode::not_leader_or_follower)
    cluster.mark_stale(name);
  const bool is_before_append = is_unknown_there ||
                                written.error_code == ErrorCode::not_enough_replicas ||
                                written.error_code == ErrorCode::concurrent_transactions;
  return client::ClientError(written.error_code, name).indefinite_if(!is_before_append);
}

ClientResult<std::int64_t> ConformanceTest::write(const std::string& key,
                                                  const std::optional<std::string>& value) {
  return cluster.retrying(soon().deadline, [&] { return produce(key, value); }, had_no_effect);
}

ClientResult<std::optional<std::string>> ConformanceTest::keys_below(std::int64_t end) {
  client::ConsumerConfig config;
  config.cluster = state.cluster_config(node, state.own_timeout());
  config.isolation = client::Isolation::read_committed;
  config.offset_reset = client::OffsetReset::earliest;
  config.fetch_wait_max = conformance_poll_interval;
  client::Consumer consumer(env_, config, name + "-" + std::to_string(random.next()));
  consumer.assign({partition});

  std::string keys;
  for (const Time deadline = after(env_.clock.now(), state.own_timeout());
       env_.clock.now() < deadline;) {
    const client::Polled polled = TRY(consumer.poll(conformance_poll_interval));
    for (const client::ConsumerRecord& record : polled.records) keys += as_text(*record.key);
    if (consumer.position(partition) >= end) return std::optional(keys);
  }
  return std::optional<std::string>();
}

}  // namespace faultline::harness
