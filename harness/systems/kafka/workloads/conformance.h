// In a conformance test, a deliberately misbehaving client sends raw requests and checks each
// response.
//
// The client stops heartbeating, refuses to revoke partitions, returns as a zombie, repeats and
// skips sequence numbers, and mixes plain and transactional commits. Each test has its own group,
// transactional id and topic, so it knows how the cluster must respond.
//
// The tests here run while faults are being injected. Checks that do not need this belong in a
// script (scripts/player.h). Because of the faults, two rules apply:
//
// - A request that changes something at a coordinator or a leader is sent once. If its outcome is
// unknown, the test ends without a verdict.
// - A timing guarantee counts as violated only if it is still not met some seconds after all faults
// have ended.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"
#include "broker/client/coordinator.h"
#include "broker/client/producer/batch.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/workloads/test_series.h"

namespace faultline::harness {

/// The keys of the dynamic settings that a script may have left behind, by the id of their broker.
/// An empty id stands for the whole cluster.
using ScriptSettings = std::map<std::string, std::vector<std::string>>;

/// An error from any member function means that the test cannot continue. All member functions
/// except expect() suspend.
class ConformanceTest {
 public:
  template <class T = void>
  using Step = client::ClientResult<T>;

  /// `number` is unique in the run.
  ConformanceTest(Env& env, RunState& run_state, const std::string& sender, client::Admin& of_node,
                  RandomStream& random, std::uint32_t number, ScriptSettings& of_admin);
  /// Tries to delete the test's topic, and ignores any failure.
  void clean_up();

  client::CallOptions soon() const;
  Step<> pause(Duration at_most);

  /// These two end the test with that result. fail() also reports the finding.
  Step<> end_as(TestResult::Outcome outcome, std::string detail);
  Step<> fail(checkers::Finding finding);

  /// `variant` is a stable id. `what` completes the phrase "expected that".
  Step<> expect(bool holds, std::string_view variant, std::string_view what);
  /// `outcome` must be one of `codes`. A transient error ends the test without a verdict.
  template <class T>
  Step<> expect_refusal(const Step<T>& outcome, std::initializer_list<protocol::ErrorCode> codes,
                        std::string_view variant, std::string_view what) {
    return expect_error(outcome ? Step<>() : Step<>(outcome.error()), codes, variant, what);
  }
  /// Polls `has_happened` until it returns true. A transient error counts as false. `timer` is a
  /// timeout of the brokers that has to expire first.
  Step<> eventually(std::string_view variant, std::string_view what,
                    const std::function<Step<bool>()>& has_happened, Duration timer = {});

  /// Sends `request` once. Retries only after transient errors that prove that the request had no
  /// effect.
  template <class Request, class ErrorOf = client::TopLevelError>
  Step<client::ResponseTo<Request>> once(client::Coordinator& coordinator, const Request& request,
                                         protocol::Version version_max = client::highest_version,
                                         ErrorOf error_of = {}) {
    const client::CallOptions options{.deadline = soon().deadline, .version_max = version_max};
    return cluster.retrying(
        options.deadline, [&] { return coordinator.call(request, options, error_of); },
        had_no_effect);
  }
  static bool had_no_effect(const client::ClientError& error) {
    return error.retriable() && error.definite;
  }

  // These functions use the test's topic and its first partition.

  Step<> create_topic(std::int32_t partitions, std::map<std::string, std::string> configs = {});
  /// Sends one record once with acks=all, and returns its offset. A batch with a producer id is
  /// transactional.
  Step<std::int64_t> produce(const std::string& key, const std::optional<std::string>& value,
                             const client::BatchNumber& number = {},
                             protocol::Version version_max = 12);
  /// Like produce(), but retries after errors that prove that the write had no effect.
  Step<std::int64_t> write(const std::string& key, const std::optional<std::string>& value);
  /// Returns the keys of the committed records from the start of the log, or nothing if a consumer
  /// does not reach `end` soon.
  Step<std::optional<std::string>> keys_below(std::int64_t end);

  RunState& state;
  client::Admin& admin;
  client::Cluster& cluster;
  RandomStream& random;
  const std::string name;  // The name of the test's group, transactional id and topic.
  const TopicPartition partition;
  const std::string& node;
  ScriptSettings& left_behind;     // The admin removes these if the test ends early.
  bool may_break_cluster = false;  // Only `conformance` can give the later tests new brokers.
  bool is_alone = false;  // It is one of a series, so no wait may last until the faults have ended.
  TestResult result;
  bool has_ended() const { return has_ended_; }  // Whether end_as() was called.

 private:
  bool has_ended_ = false;
  Step<> expect_error(const Step<>& outcome, std::initializer_list<protocol::ErrorCode> codes,
                      std::string_view variant, std::string_view what);

  Env& env_;
};

client::ClientResult<> test_classic_group(ConformanceTest& test);   // conformance_groups.cc
client::ClientResult<> test_consumer_group(ConformanceTest& test);  // conformance_groups.cc
client::ClientResult<> test_offsets(ConformanceTest& test);         // conformance_transactions.cc
client::ClientResult<> test_transaction(ConformanceTest& test);     // conformance_transactions.cc
client::ClientResult<> test_cleanup(ConformanceTest& test);         // conformance_topics.cc
client::ClientResult<> test_topic(ConformanceTest& test);           // conformance_topics.cc

}  // namespace faultline::harness
