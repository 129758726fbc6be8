#include "trial/scenario_file.h"

#include <catch2/catch.hpp>

#include "trial/fault_kind.h"

using namespace faultline;
using namespace faultline::trial;

namespace {

constexpr std::string_view small = R"(duration = "10s"

[[topic]]
name = "orders"
partitions = 3
config = { "segment.bytes" = 4096, "flush.messages" = "1" }

[[producer]]
name = "writer"
count = 2
every = "20ms"
codecs = ["none", "lz4"]

[[consumer]]
name = "reader"
topics = ["orders"]

[chaos]
from = "1s"

[chaos.power_loss]
every = "2s"
restart_after = ["100ms", "1s"]

[[fault]]
at = "3s"
kind = "slow_disk"
for = "500ms"

[knobs]
"log.segment.bytes" = [4096, 65536]
"log.flush.interval.messages" = { one_of = [1, 10] }

[checks.require]
min_acknowledged = 10
)";

// The only problem of `small` with `text` after it, as a person sees it.
std::string problem_of(std::string_view text) {
  const ReadScenario read = read_scenario(text, "trial");
  REQUIRE(read.problems.size() == 1);
  return to_string(read.problems.front(), "trial.toml");
}

std::vector<std::string> problems_in(std::string_view text, const std::vector<std::string>& settings = {}) {
  std::vector<std::string> problems;
  for (const Problem& problem : read_scenario(text, "trial", settings).problems) {
    problems.push_back(to_string(problem, "trial.toml"));
  }
  return problems;
}

std::string with(std::string_view more) { return std::string(small) + std::string(more); }

}  // namespace

TEST_CASE("scenario file: exhibits are named, and a wrong name is answered with the nearest") {
  const ReadScenario read = read_scenario("exhibit = [\"fsync-trap\", \"kafka-7415\"]\n" + std::string(small), "trial");
  REQUIRE(read.problems.empty());
  REQUIRE(read.scenario.exhibits == std::vector<Exhibit>{Exhibit::fsync_trap, Exhibit::kafka_7415});
  REQUIRE(read_scenario(write_scenario(read.scenario), "trial").scenario == read.scenario);
  const ReadScenario wrong = read_scenario("exhibit = [\"fsync-tarp\"]\n" + std::string(small), "trial");
  REQUIRE(wrong.problems.size() == 1);
  REQUIRE(to_string(wrong.problems.front(), "trial.toml") ==
          "trial.toml:1:12: exhibit[0]: unknown value 'fsync-tarp'; did you mean 'fsync-trap'?");
}

TEST_CASE("scenario file: values land in the members that carry their names") {
  const ReadScenario read = read_scenario(small, "trial");
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "trial.toml"));
  REQUIRE(read.problems.empty());
  const Scenario& scenario = read.scenario;
  REQUIRE(scenario.name == "trial");
  REQUIRE(scenario.duration == 10s);
  REQUIRE(scenario.topics.size() == 1);
  REQUIRE(scenario.topics[0].partitions == Range<std::int64_t>{3, 3});
  REQUIRE(scenario.topics[0].config.at("segment.bytes").text == "4096");
  REQUIRE(scenario.producers[0].every == Range<Duration>{20ms, 20ms});
  REQUIRE(scenario.producers[0].codecs == std::vector{Codec::none, Codec::lz4});
  REQUIRE(scenario.chaos.families.at("power_loss").restart_after == Range<Duration>{100ms, 1s});
  REQUIRE(scenario.faults[0].kind == FaultKind::slow_disk);
  REQUIRE(scenario.knobs.at("log.flush.interval.messages").one_of.size() == 2);
  REQUIRE(scenario.checks.require.min_acknowledged == 10);
  REQUIRE(client_names(scenario) == std::vector<std::string>{"writer-0", "writer-1", "reader-0"});
}

TEST_CASE("scenario file: what is written reads back the same") {
  const Scenario scenario = read_scenario(small, "trial").scenario;
  const std::string text = write_scenario(scenario);
  const ReadScenario again = read_scenario(text, "other");
  INFO(text);
  REQUIRE(again.problems.empty());
  REQUIRE(again.scenario == scenario);
}

TEST_CASE("scenario file: a problem is told with file, line, column and what was expected") {
  REQUIRE(problem_of("duration = \"10\"") ==
          "trial.toml:1:12: duration: expected a duration such as \"250ms\" or \"1m30s\", got \"10\"");
  REQUIRE(problem_of("duration = 3.5") ==
          "trial.toml:1:12: duration: expected a duration such as \"250ms\" or \"1m30s\", got a floating-point number");
  REQUIRE(problem_of("[chaos]\nintensity = 0.5") ==
          "trial.toml:2:13: chaos.intensity: expected a share such as \"1/200\" or \"0.5%\", got a floating-point number");
  REQUIRE(problem_of("[[topic]]\npartitions = 2") == "trial.toml:1:1: topic[0].name: missing");
  REQUIRE(problem_of("[[topic]]\nname = \"t\"\npartitions = 0") ==
          "trial.toml:3:14: topic[0].partitions: expected from 1 to 1000, got 0");
  REQUIRE(problem_of("[network]\nlatency = [\"2ms\", \"1ms\"]") ==
          "trial.toml:2:11: network.latency: expected [lowest, highest], got the higher one first");
}

TEST_CASE("scenario file: syntax errors are told with their places, all of them, and with the other mistakes of the file") {
  REQUIRE(problems_in("duration = 10s\n[cluster]\nbrokers = 3 5\n[[topic]\nname = \"t\"\n[disk]\ncapacity_byte = 1\n") ==
          std::vector<std::string>{
              "trial.toml:1:14: decimal integer: expected digit, saw 's'; did you mean \"10s\", in quotes?",
              "trial.toml:3:13: key-value pair: expected a comment or whitespace, saw '5'",
              "trial.toml:4:9: table header: expected ']', saw '\\n'",
              "trial.toml:7:1: disk: unknown key 'capacity_byte'; did you mean 'capacity_bytes'?",
          });
  REQUIRE(problems_in("[[producer]]\ntopics = [\"a\",\n  \"b\"\nevery = \"1s\"\nkount = 1\n") ==
          std::vector<std::string>{
              "trial.toml:4:1: array: expected comma or closing ']', saw 'e', in what begins at line 2",
              "trial.toml:5:1: producer[0]: unknown key 'kount'; did you mean 'count'?",
          });
}

TEST_CASE("scenario file: a text without an end does not keep the reader busy for ever") {
  REQUIRE(problems_in("duration = \"\"\"10s\n" + std::string(small)).size() == 1);
  REQUIRE(problems_in(std::string(100, '=') + "\n=\n=\n").size() == 3);
}

TEST_CASE("scenario file: an unknown key is refused, with the nearest known one") {
  REQUIRE(problem_of("durration = \"10s\"") == "trial.toml:1:1: unknown key 'durration'; did you mean 'duration'?");
  REQUIRE(problem_of(with("[liveness]\nbund = \"1s\"")).find("unknown key 'bund'; did you mean 'bound'?") != std::string::npos);
  REQUIRE(problem_of("[chaos.powerloss]\nevery = \"1s\"").find("did you mean 'power_loss'?") != std::string::npos);
  REQUIRE(problem_of("[[fault]]\nat = \"1s\"\nkind = \"bit_rott\"").find("did you mean 'bit_rot'?") != std::string::npos);
}

TEST_CASE("scenario file: all problems are told, in the order of the file") {
  const ReadScenario read = read_scenario("duration = 1\nx = 2\n[[topic]]\nname = 3\n", "trial");
  REQUIRE(read.problems.size() == 3);
  REQUIRE(read.problems[0].at.line == 1);
  REQUIRE(read.problems[1].at.line == 2);
  REQUIRE(read.problems[2].at.line == 4);
}

TEST_CASE(
    "scenario file: names are checked in one pass with values, and a mistake is told once, not again for what rests on it") {
  REQUIRE(problems_in(R"(duration = "1x"
[[topic]]
name = "orders"
partitions = 0
[[producer]]
name = "writer"
topics = ["order"]
[[fault]]
at = "5s"
kind = "kil"
for = "1s"
[[fault]]
at = "5s"
kind = "kill"
node = "writer-1"
for = "1s"
)") == std::vector<std::string>{
           "trial.toml:1:12: duration: expected a duration such as \"250ms\" or \"1m30s\", got \"1x\"",
           "trial.toml:4:14: topic[0].partitions: expected from 1 to 1000, got 0",
           "trial.toml:7:11: producer[0].topics[0]: unknown topic 'order'; did you mean 'orders'?",
           "trial.toml:10:8: fault[0].kind: unknown value 'kil'; did you mean 'kill'?",
           "trial.toml:15:8: fault[1].node: unknown node 'writer-1'; did you mean 'writer-0'?",
           "trial.toml:16:7: fault[1].for: 'kill' does not take it; it takes 'node', 'restart_after'",
       });
  REQUIRE(problems_in("[[topics]]\nname = \"t\"\n[[producer]]\nname = \"w\"\ntopics = [\"t\"]\n") ==
          std::vector<std::string>{"trial.toml:1:3: unknown key 'topics'; did you mean 'topic'?"});
  REQUIRE(problems_in("[cluster]\nbrokers = 1000000000000\n[[fault]]\nat = \"1s\"\nkind = \"kill\"\nnode = \"broker-7\"\n") ==
          std::vector<std::string>{"trial.toml:2:11: cluster.brokers: expected from 1 to 100, got 1000000000000"});
}

TEST_CASE("scenario file: unknown names are refused where they stand") {
  REQUIRE(problem_of(with("[[fault]]\nat = \"1s\"\nkind = \"kill\"\nnode = \"broker-1\"\n"))
              .find("unknown node 'broker-1'; did you mean 'broker-0'?") != std::string::npos);
  REQUIRE(problem_of("[[topic]]\nname = \"orders\"\n[[producer]]\nname = \"w\"\ntopics = [\"order\"]") ==
          "trial.toml:5:11: producer[0].topics[0]: unknown topic 'order'; did you mean 'orders'?");
  REQUIRE(problem_of("[[producer]]\nname = \"w\"").find("there is no [[topic]] for it") != std::string::npos);
}

TEST_CASE("scenario file: a parameter that a fault does not take is refused") {
  REQUIRE(problem_of("[[fault]]\nat = \"1s\"\nkind = \"power_loss\"\nfor = \"1s\"") ==
          "trial.toml:4:7: fault[0].for: 'power_loss' does not take it; it takes 'node', 'restart_after'");
}

TEST_CASE("scenario file: configuration keys are the broker's and the topic's, and are refused where they stand") {
  REQUIRE(problem_of("[cluster.config]\n\"log.retention.mss\" = 1").find("trial.toml:2:23: cluster.config") == 0);
  REQUIRE(problem_of("[cluster.config]\n\"log.retention.mss\" = 1").find("did you mean 'log.retention.ms'?") !=
          std::string::npos);
  REQUIRE(problem_of("[[topic]]\nname = \"t\"\n[topic.config]\n\"segment.bytes\" = \"many\"")
              .find("segment.bytes: expected an integer") != std::string::npos);
  REQUIRE(problem_of("[knobs]\n\"log.roll.ms\" = [-5, 5]").find("knobs") != std::string::npos);
}

TEST_CASE("scenario file: a client has no disk to fail") {
  REQUIRE(problem_of(with("[[fault]]\nat = \"1s\"\nkind = \"disk_full\"\nnode = \"writer-0\"\n")).find("strikes servers only") !=
          std::string::npos);
}

TEST_CASE("scenario file: --set changes, adds and reaches into arrays") {
  const std::vector<std::string> settings{"duration=5s", "chaos.power_loss.every=\"1s\"", "producer[0].count=7",
                                          "cluster.config.\"log.retention.ms\"=1000"};
  const ReadScenario read = read_scenario(small, "trial", settings);
  REQUIRE(read.problems.empty());
  REQUIRE(read.scenario.duration == 5s);
  REQUIRE(read.scenario.chaos.families.at("power_loss").every == 1s);
  REQUIRE(read.scenario.producers[0].count == 7);
  REQUIRE(read.scenario.cluster.config.at("log.retention.ms").text == "1000");
}

TEST_CASE("scenario file: --set takes Kafka's names as they are, dots included, and so does the file") {
  const std::vector<std::string> settings{"topic[0].config.unclean.leader.election.enable=false",
                                          "topic[0].config.segment.bytes=8192", "cluster.config.min.insync.replicas=1",
                                          "knobs.log.segment.bytes=[4096, 8192]", "knobs.log.roll.ms={ one_of = [5, 10] }"};
  const ReadScenario read = read_scenario(small, "trial", settings);
  for (const Problem& problem : read.problems) UNSCOPED_INFO(to_string(problem, "trial.toml"));
  REQUIRE(read.problems.empty());
  const ConfigMap& topic = read.scenario.topics[0].config;
  REQUIRE(topic.at("unclean.leader.election.enable").text == "false");
  REQUIRE(topic.at("segment.bytes").text == "8192");
  REQUIRE(topic.size() == 3);
  REQUIRE(read.scenario.cluster.config.at("min.insync.replicas").text == "1");
  REQUIRE(read.scenario.knobs.at("log.segment.bytes").range == Range<std::int64_t>{4096, 8192});
  REQUIRE(read.scenario.knobs.at("log.roll.ms").one_of.size() == 2);
  const std::string bare = "[cluster.config]\nmin.insync.replicas = 1\nlog.retention.ms = 5\n";
  REQUIRE(read_scenario(bare, "trial").scenario.cluster.config.at("min.insync.replicas").text == "1");
  REQUIRE(problem_of(bare + "\"log.retention.ms\" = 5\n") == "trial.toml:4:1: cluster.config.\"log.retention.ms\": stated twice");
}

TEST_CASE("scenario file: a --set that makes no sense is told whole, with what is there") {
  const auto told = [](const std::string& setting) {
    const std::vector<std::string> problems = problems_in(small, {setting});
    return problems.size() == 1 ? problems.front() : "problems: " + std::to_string(problems.size());
  };
  REQUIRE(told("duration") == "--set duration: expected KEY=VALUE");
  for (const char* bad : {"=1", "a..b=1", "producer[x].count=1"}) {
    REQUIRE(told(bad) == "--set " + std::string(bad) + ": expected a key such as chaos.power_loss.every or producer[0].count");
  }
  REQUIRE(told("producer[9].count=1") == "--set producer[9].count=1: there is no producer[9]; there are: producer[0] 'writer'");
  REQUIRE(told("producer.count=1") == "--set producer.count=1: 'producer' is an array, say which: producer[0] 'writer'");
  REQUIRE(told("admin[0].count=1") == "--set admin[0].count=1: there is no admin[0], nor any other 'admin'");
  REQUIRE(told("duration.x=1") == "--set duration.x=1: 'duration' is a text and holds no other value");
  REQUIRE(told("durration=1s") == "--set durration=1s: unknown key 'durration'; did you mean 'duration'?");
  REQUIRE(told("producer[0].count=many") ==
          "--set producer[0].count=many: expected an integer, or a size such as \"64KiB\", got \"many\"");
  REQUIRE(told("cluster.config.min.insync.replica=2").find("did you mean 'min.insync.replicas'?") != std::string::npos);
}

TEST_CASE("fault kinds: the table is in the order of the enumeration and its names are unique") {
  std::vector<std::string_view> names;
  for (const FaultInfo& info : fault_infos()) {
    REQUIRE(&info_of(info.kind) == &info);
    REQUIRE(std::find(names.begin(), names.end(), info.name) == names.end());
    names.push_back(info.name);
  }
}

TEST_CASE("scenario file: targets are looked up in the scenario's topics, and sets of nodes are known") {
  REQUIRE(problem_of(with("[[fault]]\nat = \"1s\"\nkind = \"kill\"\nnode = \"leader of order-0\"\n"))
              .find("did you mean 'orders-0'?") != std::string::npos);
  for (const char* node :
       {"leader of orders-2", "follower of orders-0", "active controller", "next controller", "replaceable broker", "all servers",
        "all brokers", "all voters", "majority of voters", "controllers", "brokers"}) {
    INFO(node);
    const std::string text =
        "[cluster]\nbrokers = 5\n[[fault]]\nat = \"1s\"\nkind = \"kill\"\nnode = \"" + std::string(node) + "\"\n";
    REQUIRE(problems_in(with(text)).empty());
  }
  for (const char* peer : {"servers", "all brokers", "all voters"}) {
    INFO(peer);
    const std::string text =
        "[cluster]\nbrokers = 5\n[[fault]]\nat = \"1s\"\nkind = \"partition\"\npeer = \"" + std::string(peer) + "\"\n";
    REQUIRE(problems_in(with(text)).empty());
  }
}

TEST_CASE("scenario file: a fault that can strike nothing is refused where it shows") {
  const auto of_three = [](std::string_view fault) {
    return problem_of(with("[cluster]\nbrokers = 3\n[[fault]]\nat = \"1s\"\n" + std::string(fault)));
  };
  REQUIRE(of_three("kind = \"partition\"\nnode = \"broker-0\"\npeer = \"broker-0\"") ==
          "trial.toml:42:8: fault[1].peer: 'broker-0' has no link to itself: name another node");
  REQUIRE(of_three("kind = \"reset\"\nnode = \"clients\"\npeer = \"clients\"").find("clients do not talk to each other") !=
          std::string::npos);
  REQUIRE(of_three("kind = \"kill\"\nnode = \"replaceable broker\"").find("every broker votes") != std::string::npos);
  REQUIRE(of_three("kind = \"bit_rot\"\npath = \"order-0\"").find("did you mean 'orders-0'?") != std::string::npos);
  REQUIRE(of_three("kind = \"split\"\nnode = \"broker-0\"").find("'split' does not take it") != std::string::npos);
  REQUIRE(of_three("kind = \"sync_error\"\nshare = 0").find("fault[1].share: a share of 0") != std::string::npos);
  REQUIRE(of_three("kind = \"pause\"\nfor = \"0s\"").find("fault[1].for: a fault of no length") != std::string::npos);
  REQUIRE(of_three("kind = \"clock_step\"\nby = \"0s\"").find("fault[1].by:") != std::string::npos);
  for (const char* path :
       {".log", "orders-2/", "00000000000000000012.log", "quorum/vote", "leader-epoch-checkpoint", "meta.properties"}) {
    INFO(path);
    const std::string rot = "[[fault]]\nat = \"1s\"\nkind = \"bit_rot\"\npath = \"" + std::string(path) + "\"\n";
    REQUIRE(problems_in(with(rot)).empty());
  }

  REQUIRE(problem_of(with("[chaos.partition]\npeer = \"brokers\"\n"))
              .find("chaos.partition.peer: 'broker-0' has no link to itself") != std::string::npos);
  REQUIRE(problem_of("[chaos.kill]\nnode = \"clients\"\n").find("there are no clients") != std::string::npos);
  REQUIRE(problem_of(with("[[fault]]\nat = \"1s\"\nkind = \"kill\"\nnode = \"follower of orders-0\"\n"))
              .find("'orders-0' has one replica") != std::string::npos);
  const std::string apart =
      "[cluster]\ncontrollers_apart = true\n[[fault]]\nat = \"1s\"\nkind = \"reset\"\nnode = \"controllers\"\n";
  REQUIRE(problem_of(with(apart + "peer = \"clients\"\n")).find("clients talk to brokers") != std::string::npos);
  REQUIRE(problems_in(with(apart + "peer = \"brokers\"\n")).empty());
}

TEST_CASE("scenario file: a fault that would come after the end is refused, and so is chaos that never begins") {
  REQUIRE(problem_of(with("[[fault]]\nat = \"10s\"\nkind = \"kill\"\n")).find("fault[1].at: the trial is over by then") !=
          std::string::npos);
  REQUIRE(problem_of("duration = \"5s\"\n[chaos]\nfrom = \"5s\"\n[chaos.kill]\n") ==
          "trial.toml:3:8: chaos.from: no fault can begin: the last one may at 5s");
}

TEST_CASE("scenario file: only a fault that waits for its target has a delay") {
  const std::string fault = "[[fault]]\nat = \"1s\"\nkind = \"kill\"\ndelay = \"5ms\"\n";
  REQUIRE(read_scenario(with(fault + "node = \"next controller\"\n"), "trial").problems.empty());
  REQUIRE(problem_of(with(fault + "node = \"active controller\"\n")).find(".delay: 'kill' does not take it") !=
          std::string::npos);
}

TEST_CASE("scenario file: a cluster has as many voters and replicas as it has processes for them") {
  REQUIRE(problem_of(with("[cluster]\nbrokers = 2\nvoters = 3\n")).find("cluster.voters: there are more of them than brokers") !=
          std::string::npos);
  REQUIRE(problem_of(with("[[topic]]\nname = \"wide\"\nreplication = 2\n")).find("replication: there are not so many brokers") !=
          std::string::npos);
  const ReadScenario read =
      read_scenario(with("[cluster]\nbrokers = [2, 5]\nvoters = 3\ncontrollers_apart = true\nracks = 2\n"), "trial");
  REQUIRE(read.problems.empty());
  REQUIRE(server_names(read.scenario).size() == 8);
  REQUIRE(voter_names(read.scenario) == std::vector<std::string>{"controller-0", "controller-1", "controller-2"});
  REQUIRE(replication_of(read.scenario, read.scenario.topics.front()) == 3);
}

TEST_CASE(
    "scenario file: a core that is cut to a majority goes with neither changes of voters nor lost disks, unless others have "
    "copies") {
  const auto problems = [](std::string_view core, std::string_view more) {
    return read_scenario(with("[liveness]\ncore = \"" + std::string(core) + "\"\n" + std::string(more)), "trial").problems.size();
  };
  const std::string_view voters = "[[admin]]\nname = \"operator\"\nactions = [\"change_voters\"]\n";
  REQUIRE(problems("majority", voters) == 1);
  REQUIRE(problems("either", voters) == 0);
  const std::string wipe = "[cluster]\nbrokers = 5\n[[fault]]\nat = \"1s\"\nkind = \"wipe\"\n";
  REQUIRE(problems("either", wipe) == 1);
  REQUIRE(problems("majority", wipe + "node = \"replaceable broker\"\n") == 0);
  REQUIRE(problems("majority", "[[admin]]\nname = \"remaker\"\nactions = [\"recreate_topic\"]\n") == 1);
}

TEST_CASE("scenario file: a cluster's shape is a value, or a range that each seed draws from") {
  const std::string text = with("[cluster]\nbrokers = 2\ncontrollers_apart = [false, true]\nracks = [0, 3]\n");
  const ReadScenario read = read_scenario(text, "trial");
  REQUIRE(read.problems.empty());
  REQUIRE(read.scenario.cluster.controllers_apart == Range<bool>{false, true});
  REQUIRE(read_scenario(write_scenario(read.scenario), "trial").scenario == read.scenario);
}
