// Tests the pure decisions about an unmodified program: when its input arrives, and which errors it
// can get.
#include <algorithm>

#include "app/check/baselines.h"
#include "app/servers/kafka/request_probes.h"
#include "app/servers/kafka/responses.h"
#include "app/system.h"
#include "app/trace/input_schedule.h"
#include "broker/protocol/messages.h"
#include "catch2.h"
#include "harness/programs/passed_environment.h"
#include "harness/programs/presets.h"
#include "harness/programs/service_manager.h"
#include "harness/programs/template.h"
#include "harness/scenario/scenario_file.h"
#include "harness/shrink/parts.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {
namespace {

/// Returns a request and a response, each with one partition if the API has partitions.
std::pair<WireLog::Message, WireLog::Message> exchange_of_one_partition(protocol::ApiKey api) {
  using namespace protocol;
  WireLog::Message request = request_of(api).make();
  WireLog::Message response = response_of(api).make();
  if (api == ApiKey::produce)
    message_as<ProduceRequest>(request).topic_data.emplace_back().partition_data.resize(1);
  if (api == ApiKey::offset_commit)
    message_as<OffsetCommitRequest>(request).topics.emplace_back().partitions.resize(1);
  if (api == ApiKey::txn_offset_commit)
    message_as<TxnOffsetCommitRequest>(request).topics.emplace_back().partitions.resize(1);
  if (api == ApiKey::add_partitions_to_txn)
    message_as<AddPartitionsToTxnRequest>(request).v3_and_below_topics = {{"t", {0}}};
  if (api == ApiKey::fetch)
    message_as<FetchResponse>(response).responses.emplace_back().partitions.resize(1);
  if (api == ApiKey::share_acknowledge)
    message_as<ShareAcknowledgeResponse>(response).responses.emplace_back().partitions.resize(1);
  if (api == ApiKey::list_offsets)
    message_as<ListOffsetsResponse>(response).topics.emplace_back().partitions.resize(1);
  if (api == ApiKey::offset_fetch)
    message_as<OffsetFetchResponse>(response).topics.emplace_back().partitions.resize(1);
  if (api == ApiKey::offset_for_leader_epoch)
    message_as<OffsetForLeaderEpochResponse>(response).topics.emplace_back().partitions.resize(1);
  return {std::move(request), std::move(response)};
}

}  // namespace

TEST_CASE("programs: the restart delay grows in a crash loop, and is reset by one long run") {
  RestartDelay delay;
  for (const Duration expected : {1s, 2s, 4s, 8s, 16s, 16s}) CHECK(delay.after(1s) == expected);

  CHECK(delay.after(60s) == 1s);
  CHECK(delay.after(1s) == 2s);
}

TEST_CASE("programs: the secrets include the passwords in the values of every program") {
  std::vector<Program> programs(2);
  programs[1].pass_environment = {"A", "B", "C", "D"};
  programs[1].login = true;
  programs[1].passed_values = {{"A", Secret("amqp://a:one%40@x,amqp://b:two@y")},
                               {"B", Secret("jdbc:mysql://db/shop?password=three&ssl=true")},
                               {"C", Secret("shop:fo@ur@tcp(db:3306)/shop")},
                               {"D", Secret("redis://:fi/ve@cache")},
                               {login_variable, Secret("alice:six")}};

  const std::vector<Secret> secrets = secrets_of(programs);
  for (const char* password : {"one%40", "one@", "two", "three", "fo@ur", "fi/ve", "six"})
    CHECK(std::ranges::count(secrets, Secret(password)) > 0);
}

TEST_CASE("programs: shrinking keeps the passed values, and no scenario file has them") {
  Scenario scenario(application_system());
  Program& program = spec_of(scenario).programs.emplace_back();
  program.pass_environment = {"TOKEN"};
  program.passed_values = {{"TOKEN", Secret("open-sesame")}};
  CHECK(write_scenario(scenario).find("open-sesame") == std::string::npos);

  const std::vector<Division> divisions = divisions_of(application_system());
  const Division& settings = *find_division(divisions, "settings");
  const Scenario smaller = settings.without(scenario, std::vector(settings.count(scenario), true));
  CHECK(passed_value(spec_of(smaller).programs.at(0), "TOKEN") == Secret("open-sesame"));
}

TEST_CASE("programs: the login in a URL is decoded, and reaches scripts only in variables") {
  const Program redis = preset_for("redis://:p%40ss'word@cache").value();
  CHECK(std::ranges::count(parameter_variables(redis, {}), "PARAM_PASSWORD=p@ss'word") == 1);
  CHECK(fill_template(redis.exports.at("REDIS_URL").text, redis, "redis-0", {}).value() ==
        "redis://:p%40ss%27word@redis-0:6379/0");
  CHECK_FALSE(preset_for("postgres://a%00b@db/shop").has_value());

  for (const std::string scheme : {"postgres", "mysql", "redis", "amqp", "s3", "mongodb"}) {
    const Program server = preset_for(scheme + "://pasted:pasted@host/pasted").value();
    std::string scripts = server.init + server.query + server.script;
    for (const auto& [name, file] : server.files) scripts += file.text;
    if (server.command.front().ends_with("sh")) scripts += server.command.back();
    CAPTURE(scheme);
    CHECK(fill_template(scripts, server, "node-0", {}).value().find("pasted") == std::string::npos);
  }
}

TEST_CASE(
    "programs: the schedule writes each record once, and keeps the last one for the time after the "
    "faults") {
  for (const std::size_t records : {1u, 2u, 3u, 11u, 120u, 100'000u}) {
    CAPTURE(records);
    const std::vector<InputStep> steps =
        default_schedule(records, {.period = 5s, .commit_lead = 100ms}, 400s);
    CHECK(steps.back().end == records);
    CHECK(std::ranges::adjacent_find(steps, std::greater_equal(), &InputStep::end) == steps.end());
    CHECK(std::ranges::count(steps, InputStep::Cue::end_of_faults, &InputStep::cue) ==
          (records > 1 ? 1 : 0));
    CHECK(schedule_over(records, 2s).back().end == records);
  }
}

TEST_CASE("programs: the duration of the faults does not change the input before them") {
  const std::vector<InputStep> short_run = default_schedule(120, {}, 1s);
  const std::vector<InputStep> long_run = default_schedule(120, {}, 400s);
  for (std::size_t i = 0; short_run.at(i).end <= records_before_faults(120) + 1; ++i)
    CHECK(std::pair(short_run[i].time, short_run[i].end) ==
          std::pair(long_run.at(i).time, long_run.at(i).end));
}

TEST_CASE("programs: a burst comes just before the next commit that is far enough away") {
  CHECK(before_next_tick(Time(10s), 5s, 200ms, Time(10s)) == Time(14800ms));
  CHECK(before_next_tick(Time(10s), 5s, 200ms, Time(14800ms)) == Time(14800ms));
  CHECK(before_next_tick(Time(10s), 5s, 200ms, Time(14900ms)) == Time(19800ms));
}

TEST_CASE("programs: only a program that holds records back has a batch") {
  // One record arrives in each second. `written_at` gives the time of its output.
  const auto largest_batch = [](const std::function<Duration(int)>& written_at) {
    AppTrace seen(*Identity::of(Program()));
    for (int number = 0; number < 12; ++number) {
      seen.input.push_back({{"in-0", number}, "", Time(number * 1s)});
      seen.add_written({"out", "", "", Time(written_at(number))});
    }
    return largest_batch_in(seen);
  };

  CHECK(largest_batch([](int number) { return number * 1s + 20ms; }) == 0);
  CHECK(largest_batch([](int number) { return number * 1s + 900ms; }) == 1);
  CHECK(largest_batch([](int number) { return (number / 4 * 4 + 3) * 1s + 20ms; }) == 4);
  CHECK(largest_batch([](int) { return 11s + 20ms; }) == 12);
}

TEST_CASE("programs: by default only a JoinGroup tells a member that its coordinator is loading") {
  CHECK(
      !find_injected_error(protocol::ApiKey::join_group, "COORDINATOR_LOAD_IN_PROGRESS")->is_fatal);
  CHECK(
      find_injected_error(protocol::ApiKey::sync_group, "COORDINATOR_LOAD_IN_PROGRESS")->is_fatal);
  CHECK(find_injected_error(protocol::ApiKey::heartbeat, "COORDINATOR_LOAD_IN_PROGRESS") ==
        nullptr);
}

TEST_CASE("programs: each error code in the table appears in its injected response") {
  for (const InjectedError& error : injected_errors()) {
    INFO(to_string(error.api) << ": " << to_string(error.code));
    REQUIRE(probes_of(error.api) != nullptr);
    CHECK(find_injected_error(error.api, to_string(error.code)) == &error);
    CHECK_FALSE(find_injected_error(error.api, "")->is_fatal);

    const auto [request, response] = exchange_of_one_partition(error.api);
    const protocol::Version version = std::max<protocol::Version>(error.since, 2);
    give_error(error.api, version, request, response, error.code);
    CHECK(first_error(error.api, response) == error.code);
  }
}

}  // namespace faultline::harness
