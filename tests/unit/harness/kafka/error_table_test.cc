#include "harness/systems/kafka/error_table.h"

#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "bare_run.h"
#include "catch2.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/client_past.h"

namespace faultline::harness {
namespace {

using client::ErrorField;
using client::ObservedCall;
using protocol::ApiKey;
using protocol::ErrorCode;

// The member of a pipeline, whose coordinators are the test.
class ObservedMember {
 public:
  explicit ObservedMember(const std::vector<std::string>& settings = {})
      : bare_(scenario_with(settings), 1, world_) {}

  void sends(ObservedCall call) {
    call.code.reset();
    bare_.state.observe("copier-0", call);
  }
  /// Returns whether the code is a finding.
  bool gets(ObservedCall call, ErrorCode code) {
    sends(call);
    call.code = code;
    bare_.state.observe("copier-0", call);

    // A variant is reported once, so keep only the client's past for the next call.
    const ClientErrors errors = std::exchange(bare_.state.errors, {});
    bare_.state.errors.past_of("copier-0") = errors.pasts().at("copier-0");
    return !errors.unexpected().empty();
  }
  void succeeds(const ObservedCall& call) { REQUIRE_FALSE(gets(call, ErrorCode::none)); }
  void waits(Duration time) { world_.run_for(time); }

 private:
  static Scenario scenario_with(const std::vector<std::string>& settings) {
    const ReadScenario read = read_scenario(kafka_system(), R"(duration = "3s"
topic = [{ name = "in" }, { name = "out" }]
producer = [{ name = "writer", topics = ["in"] }]
pipeline = [{ name = "copier", count = 2, to = "out", transaction_timeout = "2s" }])",
                                            "errors", settings);
    for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "errors"));
    REQUIRE(read.problems.empty());
    return read.scenario;
  }

  sim::World world_{{}};
  BareRun bare_;
};

constexpr ObservedCall first_join{.api = ApiKey::join_group, .joins = true};
constexpr ObservedCall first_beat{.api = ApiKey::consumer_group_heartbeat, .joins = true};

ObservedCall ending(std::int16_t version, bool aborts, std::int16_t epoch = 0) {
  return {.api = ApiKey::end_txn,
          .aborts = aborts,
          .transaction_version = version,
          .producer_id = 7,
          .producer_epoch = epoch};
}

}  // namespace

TEST_CASE(
    "errors: the table has one rule for a request and a code, and causes only for fatal ones") {
  std::set<std::tuple<ApiKey, ErrorField, ErrorCode>> listed;
  for (const ErrorRule& rule : error_rules()) {
    CHECK(listed.emplace(rule.api, rule.field, rule.code).second);
    const bool is_fatal = rule.reaction == ClientReaction::ends;
    CHECK((is_fatal || rule.causes.empty()));
    const auto with = [&](bool holds) {
      return mistake_in_response({.api = rule.api, .code = rule.code, .field = rule.field},
                                 [=](ErrorCause) { return holds; })
          .has_value();
    };
    CHECK(with(false) == is_fatal);
    CHECK(with(true) == (is_fatal && rule.causes.empty()));
  }
}

TEST_CASE("errors: a retriable code depends on its request") {
  using enum ErrorCode;
  ObservedMember member;
  CHECK_FALSE(member.gets({ApiKey::join_group}, coordinator_load_in_progress));
  CHECK(member.gets({ApiKey::sync_group}, coordinator_load_in_progress));
  CHECK_FALSE(member.gets({ApiKey::heartbeat}, request_timed_out));
  CHECK(member.gets({ApiKey::consumer_group_heartbeat}, request_timed_out));
  CHECK_FALSE(member.gets({ApiKey::txn_offset_commit}, request_timed_out));
  CHECK(member.gets({ApiKey::txn_offset_commit}, network_exception));
  CHECK(member.gets({ApiKey::init_producer_id}, request_timed_out));
  CHECK_FALSE(member.gets({ApiKey::init_producer_id}, throttling_quota_exceeded));
  CHECK(member.gets({ApiKey::offset_commit}, throttling_quota_exceeded));
  CHECK_FALSE(member.gets({ApiKey::list_offsets}, leader_not_available));
  CHECK(member.gets({ApiKey::fetch}, leader_not_available));
  CHECK(member.gets({ApiKey::fetch}, corrupt_message));
  CHECK(member.gets({ApiKey::share_fetch}, request_timed_out));
}

TEST_CASE("errors: the code of a whole fetch has other rules than that of a partition") {
  using enum ErrorCode;
  const ApiKey api = GENERATE(ApiKey::fetch, ApiKey::share_fetch);
  const ObservedCall whole{.api = api, .field = ErrorField::session};
  const ErrorCode lost =
      api == ApiKey::fetch ? fetch_session_id_not_found : share_session_not_found;
  ObservedMember member;
  for (const ErrorCode code : {lost, request_timed_out, corrupt_message}) {
    CHECK_FALSE(member.gets(whole, code));
    CHECK(member.gets({api}, code));
  }
  CHECK(member.gets(whole, offset_out_of_range) == (api != ApiKey::fetch));
  CHECK(member.gets(whole, invalid_request));
  CHECK(member.gets(whole, unsupported_version));
}

TEST_CASE("errors: an acknowledgement may come too late, but may not be refused for good") {
  using enum ErrorCode;
  const ApiKey api = GENERATE(ApiKey::share_fetch, ApiKey::share_acknowledge);
  const ObservedCall acknowledgement{.api = api, .field = ErrorField::acknowledgement};
  ObservedMember member;
  for (const ErrorCode code : {invalid_record_state, invalid_request, group_id_not_found}) {
    CHECK_FALSE(member.gets(acknowledgement, code));
    CHECK(member.gets({.api = api, .field = ErrorField::session}, code));
  }
  for (const ErrorCode code : {not_leader_or_follower, coordinator_not_available, unknown_topic_id,
                               unknown_topic_or_partition, kafka_storage_error})
    CHECK_FALSE(member.gets(acknowledgement, code));
  CHECK(member.gets(acknowledgement, topic_authorization_failed));
  CHECK(member.gets(acknowledgement, fenced_state_epoch));
}

TEST_CASE("errors: an additional code of a response does not end its call") {
  ClientPast past;
  past.note({ApiKey::offset_commit}, Time{});
  past.note(
      {.api = ApiKey::offset_commit, .code = ErrorCode::not_coordinator, .is_additional = true},
      Time{});
  past.note({ApiKey::offset_commit, ErrorCode::none}, Time{});
  CHECK(past.has_committed_offsets());
}

TEST_CASE("errors: mixed assignors excuse INCONSISTENT_GROUP_PROTOCOL only for JoinGroup") {
  constexpr ErrorCode code = ErrorCode::inconsistent_group_protocol;
  ObservedMember mixed({"pipeline[0].protocols=['classic', 'cooperative']"});
  CHECK_FALSE(mixed.gets(first_join, code));
  CHECK(mixed.gets({ApiKey::sync_group}, code));
  CHECK(ObservedMember().gets(first_join, code));
}

TEST_CASE("errors: only a static member that has joined before can be fenced") {
  const bool is_static = GENERATE(false, true);
  ObservedMember member({is_static ? "pipeline[0].static=true" : "pipeline[0].static=false"});
  CHECK(member.gets(first_beat, ErrorCode::unreleased_instance_id));
  member.succeeds(first_join);
  CHECK(member.gets({ApiKey::heartbeat}, ErrorCode::fenced_instance_id));
  // A member may leave before it has sent its first heartbeat.
  CHECK_FALSE(member.gets({.api = first_beat.api, .leaves = true}, ErrorCode::fenced_instance_id));
  member.succeeds(first_join);
  CHECK(member.gets({ApiKey::heartbeat}, ErrorCode::fenced_instance_id) == !is_static);
  member.succeeds({ApiKey::sync_group});
  member.waits(1ms);
  CHECK(member.gets({ApiKey::heartbeat}, ErrorCode::fenced_instance_id));
}

TEST_CASE("errors: a group is full only after as many members as its limit") {
  ObservedMember member({"cluster.config={ 'group.max.size' = 2 }"});
  for (int members = 0; members < 2; ++members) {
    CHECK(member.gets(first_join, ErrorCode::group_max_size_reached));
    member.succeeds(first_join);
  }
  CHECK_FALSE(member.gets(first_join, ErrorCode::group_max_size_reached));
}

TEST_CASE("errors: a group can be gone only without its member and its offsets") {
  constexpr ObservedCall beat{ApiKey::consumer_group_heartbeat};
  ObservedMember member({"pipeline[0].protocols=['consumer']"});
  CHECK(member.gets(first_beat, ErrorCode::group_id_not_found));
  member.succeeds(first_beat);
  CHECK(member.gets(beat, ErrorCode::group_id_not_found));
  member.waits(1min);
  CHECK_FALSE(member.gets(beat, ErrorCode::group_id_not_found));
  member.succeeds({ApiKey::offset_commit});
  CHECK(member.gets(beat, ErrorCode::group_id_not_found));
}

TEST_CASE("errors: a producer is fenced only by a timeout, a late request or another producer") {
  const std::string cause = GENERATE("none", "timeout", "late", "unsent", "shared");
  ObservedMember member({cause == "shared" ? "pipeline[0].transactional_ids=1" : "duration='3s'"});
  member.waits(1min);
  if (cause == "late" || cause == "unsent") member.sends({ApiKey::init_producer_id});
  if (cause == "unsent") member.sends({.api = ApiKey::init_producer_id, .is_withdrawn = true});
  member.succeeds({ApiKey::init_producer_id});
  member.waits(cause == "timeout" ? 2s : 1s);
  CHECK(member.gets(ending(2, false), ErrorCode::producer_fenced) ==
        (cause == "none" || cause == "unsent"));
  CHECK(member.gets(ending(2, false), ErrorCode::invalid_txn_state));
  CHECK(member.gets(ending(2, false), ErrorCode::invalid_producer_id_mapping));
  member.succeeds({ApiKey::init_producer_id});
  CHECK(member.gets(ending(2, false), ErrorCode::producer_fenced) == (cause != "shared"));
}

TEST_CASE("errors: INVALID_TXN_STATE needs a late EndTxn of its epoch, or nothing to abort") {
  constexpr ErrorCode code = ErrorCode::invalid_txn_state;
  ObservedMember member;
  CHECK_FALSE(member.gets(ending(1, true), code));
  CHECK(member.gets(ending(2, true), code));
  member.succeeds({ApiKey::add_partitions_to_txn});
  CHECK(member.gets(ending(1, true), code));

  member.sends(ending(1, false));
  CHECK(member.gets(ending(1, false), code));
  member.succeeds(ending(1, false));
  CHECK_FALSE(member.gets(ending(1, false), code));
  CHECK(member.gets(ending(1, false, 1), code));

  CHECK_FALSE(member.gets({.api = ApiKey::produce, .transaction_version = 1}, code));
  CHECK(member.gets({.api = ApiKey::produce, .transaction_version = 2}, code));
}

// The model is a coordinator that requests reach at once, late or never.
TEST_CASE("errors: whenever a coordinator fences a sole producer, its past has the evidence") {
  constexpr Duration timeout = 1s;
  RandomStream random(1);
  int fencings = 0;
  for (int round = 0; round < 300; ++round) {
    ClientPast past;
    Time now{};
    bool has_epoch = false;
    bool is_fenced = false;
    bool is_init_under_way = false;
    std::optional<Time> open_since;
    for (int step = 0; step < 20; ++step) {
      now += random.between(Duration{}, Duration(400ms));
      const bool arrives = is_init_under_way && random.chance({1, 3});
      if (arrives || (open_since && now - *open_since >= timeout)) is_fenced = true;
      is_init_under_way &= !arrives;

      ObservedCall call{random.chance({2, 3}) ? ApiKey::add_offsets_to_txn : ApiKey::end_txn};
      if (!has_epoch) call.api = ApiKey::init_producer_id;
      past.note(call, now);
      if (!has_epoch && random.chance({1, 8})) {
        is_init_under_way = true;
        continue;
      }
      call.code = has_epoch && is_fenced ? ErrorCode::producer_fenced : ErrorCode::none;
      has_epoch = call.code == ErrorCode::none;
      if (!has_epoch)
        REQUIRE((past.has_late_init() || now - past.without_transaction_at() >= timeout));
      fencings += has_epoch ? 0 : 1;
      past.note(call, now);
      is_fenced = false;
      open_since = has_epoch && call.api == ApiKey::add_offsets_to_txn
                       ? std::optional(open_since.value_or(now))
                       : std::nullopt;
    }
  }
  CHECK(fencings > 100);
}

}  // namespace faultline::harness
