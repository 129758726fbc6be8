// The operations of Kafka's clients as steps: their outcomes, and the verdict on a few of them.
#include <algorithm>
#include <set>

#include "harness/systems/kafka/clients/record_key.h"
#include "step_runs.h"

using namespace faultline;
using namespace faultline::harness;
using namespace faultline::harness::step_runs;

namespace {

using Numbers = std::vector<std::int64_t>;

constexpr std::string_view every_client = R"(
topic = [{ name = "t", partitions = 2 }, { name = "u" }]
producer = [{ name = "w" }, { name = "tx", transactional = true, topics = ["u"] }]
consumer = [{ name = "r" }]
group = [{ name = "g", count = 2, topics = ["t"] }]
share_group = [{ name = "q", count = 2, topics = ["t"] }]
)";

// Each function performs a step, and checks the kind of its outcome.
struct Steps {
  StepOutcome expect(StepOutcome::Kind expected, const std::string& kind, const std::string& rest) {
    StepOutcome outcome = driver.perform(parsed_step(kind, rest));
    INFO(kind << " " << rest << ": " << outcome.error);
    CHECK(outcome.kind == expected);
    return outcome;
  }
  StepOutcome done(const std::string& kind, const std::string& rest = "") {
    return expect(StepOutcome::Kind::done, kind, rest);
  }
  StepOutcome failed(const std::string& kind, const std::string& rest = "") {
    return expect(StepOutcome::Kind::failed, kind, rest);
  }
  StepOutcome unknown(const std::string& kind, const std::string& rest = "") {
    return expect(StepOutcome::Kind::unknown, kind, rest);
  }
  void start(const std::string& kind, const std::string& rest) {
    driver.perform(parsed_step(kind, rest));
  }
  Numbers values(const std::string& kind, const std::string& rest) {
    return numbers_of(done(kind, rest), "value");
  }
  std::string text(const std::string& kind, const std::string& rest) {
    return value_text(done(kind, rest).value.entries.at(0).value);
  }

  Driver& driver;
};

RunResult run_steps(const std::vector<std::string>& settings,
                    const std::function<void(Steps)>& choose) {
  return drive(scenario_for_steps(every_client, settings), 1,
               [&](Driver& driver) { choose({driver}); })
      .result;
}

void check_valid(const std::vector<std::string>& settings,
                 const std::function<void(Steps)>& choose) {
  CHECK_THAT(complaints_of(run_steps(settings, choose)), Catch::Matchers::Equals(""));
}

std::string problems_with(const std::string& step, const std::vector<std::string>& settings = {}) {
  const std::string text = std::string(every_client) + "step = [{" + step + "}]\n";
  std::string found;
  for (const Problem& problem : read_scenario(kafka_system(), text, "steps", settings).problems)
    found += problem.path + ": " + problem.message + "\n";
  return found;
}

}  // namespace

TEST_CASE("client steps: polls and reads return what was sent, and nothing else is sent") {
  check_valid({}, [](Steps steps) {
    const StepOutcome sent = steps.done("send", "client='w', topic='t', partition=1, count=3");
    const Numbers values = numbers_of(sent, "value");
    CHECK(numbers_of(sent, "offset") == Numbers{0, 1, 2});
    CHECK(numbers_of(sent, "partition") == Numbers{1, 1, 1});
    steps.done("wait", "for='1s'");
    CHECK(steps.values("read", "topic='t', partition=1") == values);
    CHECK(steps.values("read", "topic='t'").empty());
    CHECK(steps.values("poll", "client='r'") == values);
    CHECK(steps.values("poll", "client='r-0', wait='100ms'").empty());
    steps.done("seek", "client='r', topic='t', partition=1, offset=2");
    CHECK(steps.values("poll", "client='r'") == Numbers{values[2]});
  });
}

TEST_CASE("client steps: a key comes back as it was stated") {
  const std::string key = GENERATE("7", "\"alice\"");
  check_valid({}, [&](Steps steps) {
    const StepOutcome sent = steps.done("send", "client='w', topic='t', key=" + key);
    const StepOutcome polled = steps.done("poll", "client='r'");
    CHECK(numbers_of(polled, "partition") == numbers_of(sent, "partition"));
    CHECK(value_text(*polled.value.find("records")->items.at(0).find("key")) == key);
  });
}

TEST_CASE("client steps: only a commit shows the sends of a transaction") {
  const std::string like = GENERATE("like='faultline'", "old_versions=true");
  check_valid({like}, [](Steps steps) {
    const std::string send = "client='tx', topic='u'";
    for (const char* kind : {"commit", "abort"}) steps.failed(kind, "client='tx'");
    CHECK(numbers_of(steps.failed("send", send), "value").size() == 1);
    steps.done("begin", "client='tx'");
    steps.failed("begin", "client='tx'");
    steps.done("send", send);
    steps.done("abort", "client='tx'");

    steps.done("begin", "client='tx'");
    Numbers values = steps.values("send", send);
    CHECK(steps.values("read", "topic='u', isolation='read_committed'").empty());
    CHECK(steps.values("read", "topic='u', isolation='read_uncommitted'").size() == 2);
    values.push_back(steps.values("send", send).at(0));
    steps.done("commit", "client='tx'");
    steps.done("wait", "for='200ms'");
    CHECK(steps.values("read", "topic='u', isolation='read_committed'") == values);
  });
}

TEST_CASE("client steps: a transaction that has timed out fails to commit") {
  check_valid({"producer[1].transaction_timeout='500ms'"}, [](Steps steps) {
    steps.done("begin", "client='tx'");
    steps.done("send", "client='tx', topic='u'");
    steps.done("wait", "for='15s'");
    steps.failed("commit", "client='tx'");
    steps.done("begin", "client='tx'");
  });
}

TEST_CASE("client steps: members share partitions, and commit only when they are told to") {
  const std::string protocol = GENERATE("classic", "cooperative", "consumer");
  check_valid({"group[0].protocols=['" + protocol + "']"}, [](Steps steps) {
    const Numbers values = steps.values("send", "client='w', topic='t', count=2");
    for (const char* kind : {"poll", "commit_offsets", "leave"}) steps.failed(kind, "client='g-0'");
    CHECK(steps.text("assignment", "client='g-0'") == "[]");
    steps.done("join", "client='g-0'");
    CHECK(steps.values("poll", "client='g-0'") == values);
    CHECK(steps.text("assignment", "client='g-0'") == R"(["t-0", "t-1"])");

    steps.done("join", "client='g-1'");
    steps.done("wait", "for='5s'");
    CHECK(std::set{steps.text("assignment", "client='g-0'"),
                   steps.text("assignment", "client='g-1'")} ==
          std::set<std::string>{R"(["t-0"])", R"(["t-1"])"});
    steps.done("leave", "client='g-0'");
    CHECK(steps.done("fetch_offsets", "group='g'").value.find("offsets")->entries.empty());

    steps.done("leave", "client='g-1'");
    steps.done("join", "client='g-1'");
    CHECK(steps.values("poll", "client='g-1'") == values);
    const Node committed = steps.done("commit_offsets", "client='g-1'").value;
    CHECK(committed.find("offsets")->find("t-0")->number == 2);
    CHECK(steps.done("fetch_offsets", "group='g'").value == committed);
  });
}

TEST_CASE("client steps: a member gets the topics to which it subscribes, and loses the others") {
  const std::string protocol = GENERATE("classic", "cooperative", "consumer");
  const std::vector<std::string> settings{"group[0].protocols=['" + protocol + "']",
                                          "group[0].topics=['t', 'u']",
                                          "group[0].changes=['topics']"};
  check_valid(settings, [&](Steps steps) {
    const auto assignment_after = [&](const std::string& subscription) {
      steps.done("subscribe", "client='g-0', " + subscription);
      steps.done("wait", "for='3s'");
      return steps.text("assignment", "client='g-0'");
    };
    steps.done("send", "client='w', topic='t'");
    steps.done("subscribe", "client='g-0', topics=['u']");
    steps.done("join", "client='g-0'");
    CHECK(steps.text("assignment", "client='g-0'") == R"(["u-0"])");
    CHECK(assignment_after("topics=['t'], assignor='uniform'") == R"(["t-0", "t-1"])");
    if (protocol != "consumer") return;
    CHECK(assignment_after("topics=['u'], regex=true") == R"(["u-0"])");
    CHECK(assignment_after("topics=['t']") == R"(["t-0", "t-1"])");
    CHECK(assignment_after("topics=[], regex=true") == "[]");
  });
}

TEST_CASE("client steps: changes of members that cannot apply are refused") {
  using Catch::Matchers::Contains;
  const std::vector<std::string> changes{"group[0].changes=['topics']"};
  const std::string subscribe = "do='subscribe', client='g-0', ";
  CHECK_THAT(problems_with(subscribe + "topics=['t']"), Contains("[[group]] with 'changes'"));
  CHECK_THAT(problems_with(subscribe + "topics=['u']", changes), Contains("topic of the group"));
  CHECK_THAT(problems_with(subscribe + "topics=[]", changes), Contains("at least one"));
  CHECK_THAT(problems_with(subscribe + "topics=[], regex=true", changes), Contains("consumer"));

  const std::string wait = "do='wait', for='1s'";
  CHECK_THAT(problems_with(wait, {"group[0].change_every='1s'"}), Contains("needs 'changes'"));
  CHECK_THAT(problems_with(wait, {"group[0].changes=['pattern']"}), Contains("does not name"));
  CHECK_THAT(problems_with(wait, {"share_group[0].changes=['assignor']"}), Contains("only its"));
}

TEST_CASE("client steps: offsets in a transaction count when it commits") {
  const bool commits = GENERATE(true, false);
  check_valid({}, [&](Steps steps) {
    steps.done("send", "client='w', topic='t'");
    steps.done("begin", "client='tx'");
    steps.failed("send_offsets", "client='tx', member='g-0'");
    steps.done("join", "client='g-0'");
    steps.done("poll", "client='g-0'");
    const Node sent = steps.done("send_offsets", "client='tx', member='g-0'").value;
    steps.failed("fetch_offsets", "group='g', timeout='300ms'");
    steps.done(commits ? "commit" : "abort", "client='tx'");
    CHECK((steps.done("fetch_offsets", "group='g'").value == sent) == commits);
  });
}

TEST_CASE("client steps: a share group delivers a released record again, and no other") {
  check_valid({}, [](Steps steps) {
    const Numbers values = steps.values("send", "client='w', topic='t', count=3");
    const auto one = [&](std::size_t i) { return ", values=[" + std::to_string(values[i]) + "]"; };
    steps.failed("acknowledge", "client='q-0'");
    CHECK(steps.values("poll", "client='q-0', wait='3s'") == values);
    steps.failed("acknowledge", "client='q-0', values=[1]");
    steps.done("acknowledge", "client='q-0', type='release'" + one(1));
    steps.done("acknowledge", "client='q-0', type='reject'" + one(2));
    steps.done("acknowledge", "client='q-0'");
    steps.done("leave", "client='q-0'");

    steps.done("join", "client='q-1'");
    const StepOutcome again = steps.done("poll", "client='q-1'");
    CHECK(numbers_of(again, "value") == Numbers{values[1]});
    CHECK(numbers_of(again, "deliveries") == Numbers{2});
    steps.done("wait", "for='2s'");
    steps.failed("acknowledge", "client='q-1'");  // Its lock has expired.
  });
}

TEST_CASE("client steps: the steps of one client take turns, and those of others overlap") {
  check_valid({}, [](Steps steps) {
    steps.start("poll", "client='r', wait='5s', as='first'");
    steps.failed("seek", "client='r', topic='t', offset=5, timeout='100ms'");
    const Numbers values = steps.values("send", "client='w', topic='t'");
    CHECK(steps.values("await", "of='first'") == values);
    CHECK(steps.values("send", "client='w', topic='t'") == steps.values("poll", "client='r'"));
  });
}

TEST_CASE("client steps: a send has failed only if its producer never began it") {
  check_valid({}, [](Steps steps) {
    const std::string send = "client='w', topic='t', timeout='200ms'";
    Numbers written = steps.values("send", send);
    steps.done("pause", "node='broker-0'");
    written.push_back(numbers_of(steps.unknown("send", send), "value").at(0));
    steps.failed("send", send);
    steps.done("heal");
    steps.done("wait", "for='1s'");
    CHECK(steps.values("read", "topic='t'") == written);

    steps.done("pause", "node='broker-0'");
    steps.start("send", send + ", as='sent'");
    steps.start("send", send + ", as='queued'");
    steps.done("wait", "for='50ms'");
    steps.done("kill", "node='w-0'");
    steps.unknown("await", "of='sent'");
    steps.failed("await", "of='queued'");
    CHECK(steps.failed("send", send).error == "w-0 is not running");
    steps.done("heal");
    steps.done("send", "client='w', topic='t'");
  });
}

TEST_CASE("client steps: an open transaction at the end is no finding") {
  const bool is_killed = GENERATE(true, false);
  check_valid({}, [&](Steps steps) {
    steps.done("begin", "client='tx'");
    steps.done("send", "client='tx', topic='u'");
    if (is_killed) steps.done("kill", "node='tx-0'");
  });
}

TEST_CASE("client steps: a run is not valid if no rule could check its steps") {
  const RunResult result = run_steps({}, [](Steps steps) {
    steps.done("begin", "client='tx'");
    steps.done("poll", "client='r'");
  });
  CHECK_THAT(complaints_of(result), Catch::Matchers::StartsWith("vacuous: "));
}

TEST_CASE("client steps: rules of a share group that they leave unchecked are an exemption") {
  const RunResult result = run_steps({}, [](Steps steps) {
    steps.done("send", "client='w', topic='t'");
    steps.done("kill", "node='broker-0'");
    steps.done("wait", "for='5s'");
  });
  CHECK_THAT(complaints_of(result), Catch::Matchers::Equals(""));
  CHECK(std::ranges::count(result.exemptions, "some rules of share groups", &Exemption::subject) ==
        1);
}

TEST_CASE("client steps: catching up after the last step counts towards no minimum") {
  const RunResult result = run_steps(
      {"checks.min_commits=1"}, [](Steps steps) { steps.done("send", "client='w', topic='t'"); });
  CHECK(complaints_of(result) == "vacuous: offsets were committed 0 times, 1 are required\n");
}

TEST_CASE("client steps: a client with its own rate works beside them") {
  check_valid({"producer[0].rate=50"}, [](Steps steps) {
    steps.done("wait", "for='1s'");
    CHECK(steps.values("read", "topic='t'").size() > 5);
  });
}

TEST_CASE("client steps: one that is wrong in any state is refused with its place") {
  const auto [step, expected] = GENERATE(table<std::string, std::string>({
      {"do='send', client='wr', topic='t'", "step[0].client: unknown client 'wr'"},
      {"do='send', client='r', topic='t'", "step[0].client: expected a [[producer]], got 'r'"},
      {"do='send', client='w', topic='x'", "step[0].topic: unknown topic 'x'"},
      {"do='send', client='tx', topic='t'", "step[0].topic: 't' is not among the 'topics'"},
      {"do='send', client='w', topic='t', key=true", "step[0].key: expected a text or an integer"},
      {"do='read', topic='t', partition=2", "step[0].partition: expected at most 1"},
      {"do='begin', client='w'", "step[0].client: expected a [[producer]] with transactional"},
      {"do='send_offsets', client='tx', member='q-0'", "step[0].member: expected a member of a"},
      {"do='join', client='g'", "step[0].client: 'g' has 2 nodes: name one"},
      {"do='acknowledge', client='g-0'", "step[0].client: expected a member of a [[share_group]]"},
      {"do='fetch_offsets', group='q'", "step[0].group: unknown"},
  }));
  CHECK_THAT(problems_with(step), Catch::Matchers::StartsWith(expected));
}

TEST_CASE("client steps: they contradict a client's own rate, and a bound on stalls") {
  using Catch::Matchers::Contains;
  const std::string send = "do='send', client='w', topic='t'";
  CHECK_THAT(problems_with(send), Catch::Matchers::Equals(""));
  CHECK_THAT(problems_with(send, {"producer[0].every='5ms'"}), Contains("works at its own rate"));
  CHECK_THAT(problems_with(send, {"liveness.write_stall='5s'"}), Contains("pauses between steps"));
}

TEST_CASE("key skew: a fifth of the keys get four fifths of the records, and so on") {
  RandomStream random(1);
  Numbers keys(10'000);
  for (std::int64_t& key : keys) key = sample_key(random, 100, {4, 5});
  const auto below = [&](std::int64_t end) {
    return std::ranges::count_if(keys, [&](std::int64_t key) { return key < end; });
  };
  CHECK(below(20) == Approx(8000).margin(200));
  CHECK(below(4) == Approx(6400).margin(200));
  CHECK(std::set(keys.begin(), keys.end()).size() == 100);
  CHECK(below(100) == 10'000);

  const RunResult result =
      run_steps({"producer[0].keys=100", "producer[0].key_skew='100%'"}, [](Steps steps) {
        for (int i = 0; i < 3; ++i) steps.done("send", "client='w', topic='u', partition=0");
        CHECK(numbers_of(steps.done("read", "topic='u'"), "key") == Numbers{0, 0, 0});
      });
  CHECK_THAT(complaints_of(result), Catch::Matchers::Equals(""));
}

TEST_CASE("key skew and racks: values that cannot apply are refused") {
  using Catch::Matchers::Contains;
  const std::string wait = "do='wait', for='1s'";
  CHECK_THAT(problems_with(wait, {"producer[0].key_skew='80%'"}), Contains("this needs keys"));
  CHECK_THAT(problems_with(wait, {"producer[0].keys=9", "producer[0].key_skew='20%'"}),
             Contains("at least 50%"));
  CHECK_THAT(problems_with(wait, {"group[0].rack='rack-0'"}), Contains("needs cluster.racks"));
  CHECK_THAT(problems_with(wait, {"cluster.racks=2", "consumer[0].rack='rack-2'"}),
             Contains("unknown rack 'rack-2'"));
}

TEST_CASE("racks: a consumer and a member read from the replica in their rack") {
  const std::string rack = GENERATE("0", "1", "2");
  const std::vector<std::string> settings{"cluster.brokers=3", "cluster.racks=3",
                                          "consumer[0].rack='rack-" + rack + "'",
                                          "group[0].rack='rack-" + rack + "'"};
  check_valid(settings, [&](Steps steps) {
    steps.done("join", "client='g-0'");
    for (int i = 0; i < 2; ++i) {
      steps.done("send", "client='w', topic='t'");
      for (const std::string client : {"r-0", "g-0"})
        CHECK(steps.values("poll", "client='" + client + "'").size() == 1);
    }

    // Without its own broker, neither gets a record before its fetch has timed out.
    for (const std::string client : {"r-0", "g-0"})
      steps.done("partition", "node='" + client + "', peer='broker-" + rack + "'");
    steps.done("send", "client='w', topic='t'");
    for (const std::string client : {"r-0", "g-0"})
      CHECK(steps.values("poll", "client='" + client + "', wait='200ms'").empty());
  });
}
