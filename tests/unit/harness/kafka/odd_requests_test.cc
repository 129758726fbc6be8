// Tests the generator of odd requests on all messages and versions, and the rule on planted bugs.
#include <algorithm>
#include <array>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "catch2.h"
#include "harness/hunt/hunt.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/odd/ledger.h"
#include "harness/systems/kafka/odd/oddities.h"
#include "harness/systems/kafka/scripts/messages.h"

namespace faultline::harness::odd {
namespace {

using protocol::ApiKey;

const script::Variables& odd_variables() {
  static const script::Variables variables = first_variables("odd-1-x", 0);
  return variables;
}

Slice bytes_of(const Request& request) {
  const protocol::AnyMessage& kind = protocol::request_of(request.api);
  return kind.encode(message_of(kind, request.fields, 1000).value(), request.version);
}

// Reads a line as the player of scripts does.
Request request_in(const std::string& line) {
  const std::string name = line.substr(0, line.find(' '));
  const auto api = std::ranges::find(protocol::apis, name, &protocol::ApiInfo::name);
  REQUIRE(api != protocol::apis.end());
  script::Value fields = script::parse_fields(line.substr(name.size())).value();
  const auto version = static_cast<protocol::Version>(std::stoi(fields.text_of("versions")));
  fields.items.erase(fields.items.begin());
  VersionRange range{version, version};
  REQUIRE(narrow_versions(range, fields, protocol::request_of(api->key).type));
  REQUIRE(range.low == range.high);
  return {api->key, version, fields};
}

TEST_CASE("odd requests: each encodes and decodes, and its line gives the same bytes") {
  RandomStream random(1);
  for (const protocol::ApiInfo& api : protocol::apis) {
    for (auto version = api.min_version; version <= last_client_version(api); ++version) {
      for (int i = 0; i < 20; ++i) {
        const Request plausible = plausible_request(api.key, version, odd_variables(), &random);
        const Request request = with_oddities(
            plausible, sample_oddities(oddities_of(plausible, odd_variables()), random));
        const std::string line = to_string(request);
        CAPTURE(line);
        const Slice bytes = bytes_of(request);
        codec::Reader reader(bytes);
        REQUIRE(protocol::request_of(api.key).decode(reader, version));
        REQUIRE(as_text(bytes_of(request_in(line))) == as_text(bytes));
      }
    }
  }
}

TEST_CASE("odd requests: each field of each request has an oddity in some form of the request") {
  RandomStream random(2);
  for (const protocol::ApiInfo& api : protocol::apis) {
    const protocol::Version version = last_client_version(api);
    if (version < 0) continue;
    std::set<std::string> paths;
    for (int i = 0; i < 20; ++i) {
      const Request plausible = plausible_request(api.key, version, odd_variables(), &random);
      for (const Oddity& oddity : oddities_of(plausible, odd_variables()))
        paths.insert(oddity.path);
    }

    const std::function<void(const codec::WireType&, const std::string&)> walk =
        [&](const codec::WireType& type, const std::string& prefix) {
          if (type.element != nullptr) return walk(*type.element, prefix);
          for (const codec::Field& field : type.fields) {
            if (!is_sent(field, version)) continue;
            CAPTURE(api.name, prefix, field.name);
            if (field.kind != codec::WireKind::structure)
              CHECK(paths.contains(prefix + field.name));
            walk(*field.type, prefix + field.name + ".");
          }
        };
    walk(protocol::request_of(api.key).type, "");
  }
}

TEST_CASE("odd requests: null records differ from empty ones on the wire") {
  const std::string produce = "Produce versions=3-3 topic_data.partition_data.records=";
  CHECK(as_text(bytes_of(request_in(produce + "null"))).ends_with("\xff\xff\xff\xff"));
  CHECK(as_text(bytes_of(request_in(produce + "\"\""))).ends_with(std::string(4, '\0')));
}

TEST_CASE("odd requests: none is sent that would change what belongs to others") {
  const auto is_allowed = [](const std::string& line) {
    return is_harmless(request_in(line), "odd-1-x", /*is_sole_broker=*/false);
  };
  // Each line is harmful, and is harmless with the other ending.
  for (const auto& [line, harmful, harmless] : std::vector<std::array<std::string, 3>>{
           {"UnregisterBroker versions=0-0 broker_id=", "0", "-1"},
           {"RemoveRaftVoter versions=0-0 voter_id=", "1", "2147483647"},
           {"Fetch versions=15-15 replica_state.replica_id=", "1", "-2"},
           {"Fetch versions=15-15 max_wait_ms=", "2147483647", "-1"},
           {"ElectLeaders versions=2-2 topic_partitions=", "null", "[]"},
           {"AlterConfigs versions=2-2 resources.resource_type=4 validate_only=", "false", "true"},
           {"AlterClientQuotas versions=1-1 entries.entity.entity_name=", "null", "odd-1-x"},
           {"DeleteAcls versions=3-3 filters.principal_filter=", "null", "User:odd-1-x"},
           {"UpdateFeatures versions=2-2 feature_updates.feature=", "group.version", "other"}}) {
    CAPTURE(line);
    CHECK_FALSE(is_allowed(line + harmful));
    CHECK(is_allowed(line + harmless));
  }
}

TEST_CASE("odd requests: those that are in flight when a server ends are one cause") {
  const auto variant_of = [](const std::string& line, bool may_be_bystander) {
    return variant_of_failure(request_in(line).api, {"gone", "", may_be_bystander});
  };
  CHECK(variant_of("Fetch versions=15-15", true) == variant_of("Metadata versions=1-1", true));
  CHECK(variant_of("Fetch versions=15-15", false) == "Fetch/gone");
}

Scenario odd_scenario(const std::string& more) {
  const ReadScenario read = read_scenario(kafka_system(), more + R"(
    duration = "15s"
    topic = [{ name = "orders", partitions = 1 }]
    producer = [{ name = "writer", every = "300ms" }]
    admin = [{ name = "odd", count = 3, every = "1ms", actions = ["odd_requests"] }]
    cluster.config.group.initial.rebalance.delay.ms = 10
  )",
                                          "odd");
  REQUIRE(read.problems.empty());
  return read.scenario;
}

TEST_CASE("odd requests: the two bugs of one run are two causes, and each names its field") {
  Options options;
  options.profiles = {odd_scenario("bug = ['kafka-21676', 'kafka-21786']")};
  options.runs_max = 1;
  const Tally tally = hunt(options).value();
  REQUIRE(tally.causes.size() == 2);
  CHECK(tally.causes[0].symptoms ==
        std::vector<std::string>{"unhandled-request: Metadata/UNKNOWN_SERVER_ERROR"});
  CHECK_THAT(tally.causes[0].sentence, Catch::Matchers::ContainsSubstring("name=null"));
  CHECK(tally.causes[1].symptoms == std::vector<std::string>{"unhandled-request: Produce/silence"});
  CHECK_THAT(tally.causes[1].sentence,
             Catch::Matchers::ContainsSubstring("(topic_data.partition_data.records"));
}

TEST_CASE("odd requests: our broker handles them, also for a client without rights") {
  const RunResult result = run_scenario(odd_scenario(R"(
    cluster.config.authorizer.class.name = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
    cluster.config.allow.everyone.if.no.acl.found = true
    chaos.reset.every = "1s"
  )"),
                                        1);
  for (const checkers::Finding& finding : result.findings) FAIL_CHECK(to_text(finding.sentence));
  const auto checked =
      std::ranges::find(result.examined, "plausible and odd requests", &checkers::Examined::noun);
  REQUIRE(checked != result.examined.end());
  CHECK(checked->count > 1000);
}

}  // namespace
}  // namespace faultline::harness::odd
