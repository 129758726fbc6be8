// Tests the rules of `faultline health`. Each rule must detect its problem and accept a similar
// healthy state.

#include "broker/health/diagnosis.h"

#include "catch2.h"

using namespace faultline;

namespace {

/// Three brokers that are voters too, and one partition on all of them.
health::Observation healthy_cluster() {
  health::Observation seen;
  seen.quorum = {
      .leader = 1, .high_watermark = 5'000, .voters = {}, .observers = {}, .endpoints = {}};
  for (const std::int32_t id : {1, 2, 3}) {
    seen.brokers[id] = {"host", 9092};
    seen.directories[id] = {
        {.path = "/data", .total_bytes = 1'000'000, .usable_bytes = 150'000, .replicas = {}}};
    seen.quorum->voters.push_back(
        {.id = id, .directory = {}, .log_end_offset = 5'000, .last_fetch_ms = 100'000});
  }
  seen.topics["t"].partitions[0] = {
      .leader = 1, .replicas = {1, 2, 3}, .isr = {1, 2, 3}, .offline = {}};
  return seen;
}

/// Returns the diagnosed problems as text, such as "under_replicated 3; ".
std::string problems_in(const health::Observation& seen) {
  std::string text;
  for (const health::Problem& problem : health::diagnose(seen)) {
    text += problem.id;
    for (const std::int32_t node : problem.nodes) text += " " + std::to_string(node);
    text += "; ";
  }
  return text;
}

}  // namespace

TEST_CASE("health: a partition is reported under its worst state, with the brokers to bring back") {
  health::Observation seen = healthy_cluster();
  CHECK(problems_in(seen).empty());
  client::PartitionMetadata& partition = seen.topics["t"].partitions[0];
  seen.min_isr["t"] = 2;
  partition.isr = {1, 2};
  CHECK(problems_in(seen) == "under_replicated 3; ");
  partition.isr = {1};
  CHECK(problems_in(seen) == "under_min_isr 2 3; ");
  partition.leader = -1;
  CHECK(problems_in(seen) == "offline_partitions 1 2 3; ");
}

TEST_CASE(
    "health: a directory that refuses writes counts as full despite free space, even a "
    "metadata-only directory") {
  health::Observation seen = healthy_cluster();
  seen.full_directories = {{1, {}}, {2, {"/data"}}, {3, {"/metadata"}}};
  CHECK(problems_in(seen) == "full_directory 2; full_directory 3; ");
  seen.directories[2].front().usable_bytes = 0;
  seen.directories[3].front().total_bytes = -1;
  seen.full_directories[3] = {"/data"};
  CHECK(problems_in(seen) == "full_directory 2; full_directory 3; ");
}

TEST_CASE("health: a failed repair and an open quorum port are reported with their broker") {
  health::Observation seen = healthy_cluster();
  client::ReplicaSize& replica =
      seen.directories[2].front().replicas.emplace_back(client::ReplicaSize{.partition = {"t", 0}});
  CHECK(problems_in(seen).empty());
  replica.unrepaired_offset = 0;
  seen.open_quorum_ports = {1, 3};
  CHECK(problems_in(seen) == "failed_repair 2; open_quorum_port 1 3; ");
}

TEST_CASE("health: a denied check is a problem, and a check that is not served is none") {
  health::Observation seen = healthy_cluster();
  seen.not_checked["the metadata quorum"] = "some error";
  CHECK(problems_in(seen).empty());
  seen.failed = {"the metadata quorum"};
  CHECK(problems_in(seen) == "failed_check; ");
  seen.denied = {"the metadata quorum"};
  CHECK(problems_in(seen) == "access_denied; ");
}

TEST_CASE("health: a replica being added by a reassignment does not count as missing") {
  health::Observation seen = healthy_cluster();
  seen.topics["t"].partitions[0].isr = {1, 2};
  seen.reassignments[{"t", 0}].adding = {3};
  CHECK(problems_in(seen).empty());
}

TEST_CASE("health: missing, fenced and unreachable brokers are reported, critical problems first") {
  health::Observation seen = healthy_cluster();
  seen.brokers.erase(3);
  CHECK(problems_in(seen) == "missing_broker 3; ");
  seen.fenced = {3};
  seen.unreachable[2] = "refused";
  seen.hanging.push_back({.partition = {"t", 0}});
  CHECK(problems_in(seen) == "unreachable_broker 2; hanging_transactions; fenced_broker 3; ");
}

TEST_CASE("health: a voter lags if it is silent, far behind or unknown to the leader") {
  health::Observation seen = healthy_cluster();
  client::QuorumReplica& voter = seen.quorum->voters[1];
  // Older Kafka versions do not report fetch times.
  voter = {.id = 2, .directory = {}, .log_end_offset = 4'000, .last_fetch_ms = -1};
  CHECK(problems_in(seen).empty());
  SECTION("silent") { voter.last_fetch_ms = 94'000; }
  SECTION("behind") { voter.log_end_offset = 3'999; }
  SECTION("unknown") { voter.log_end_offset = -1; }
  CHECK(problems_in(seen) == "lagging_voter 2; ");
  seen.quorum.emplace();
  CHECK(problems_in(seen) == "no_quorum_leader; ");
}

TEST_CASE(
    "health: nearly full, full and offline directories are reported, but not those of unknown "
    "size") {
  health::Observation seen = healthy_cluster();
  seen.directories[1][0].usable_bytes = 149'999;
  seen.directories[2][0].usable_bytes = 19'999;
  seen.directories[3][0].error = protocol::ErrorCode::kafka_storage_error;
  seen.directories[3].emplace_back();
  CHECK(problems_in(seen) == "full_directory 2; offline_directory 3; nearly_full_directory 1; ");
}

TEST_CASE("health: a node that runs is not to be started") {
  health::Observation seen = healthy_cluster();
  seen.quorum->voters[1].last_fetch_ms = 90'000;
  const auto fix = [&] { return health::diagnose(seen).back().fix; };
  CHECK(fix().starts_with("node 2 runs"));
  seen.directories.erase(2);
  CHECK(fix().starts_with("start node 2"));

  SECTION("a voter with a new disk") {
    seen.quorum->observers = {{.id = 2, .directory = Uuid::of(7, 7), .last_fetch_ms = 100'000}};
    CHECK(problems_in(seen) == "lagging_voter 2; ");
    CHECK(fix().starts_with("move the vote"));
  }
  SECTION("a voter that copies the log") {
    seen.quorum->voters[1].log_end_offset = 0;
    seen.quorum->running_nodes = {1, 2, 3};
    CHECK(fix().starts_with("wait for node 2"));
  }
  SECTION("replicas on brokers that respond") {
    seen.topics["t"].partitions[0].isr = {1, 2};
    CHECK(fix().starts_with("stop no broker until"));
    seen.topics["t"].partitions[0].isr = {1, 3};
    CHECK(fix().starts_with("bring back"));
  }
  SECTION("a fenced broker") {
    seen.brokers.erase(2);
    seen.fenced = {2};
    CHECK(fix().starts_with("start it"));
    seen.quorum->running_nodes = {1, 2, 3};
    CHECK(fix().starts_with("it runs"));
    seen.quorum->other_history = {2};
    CHECK(fix() == "fix the problem of node 2 above");
  }
}
