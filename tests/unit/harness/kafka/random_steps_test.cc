// Seeded random lists of the clients' steps, with faults. They name no bug.
#include <fmt/format.h>

#include <map>
#include <set>

#include "step_runs.h"

using namespace faultline;
using namespace faultline::harness;
using namespace faultline::harness::step_runs;

namespace {

constexpr std::string_view clients_for_random_steps = R"(
cluster = { brokers = 3, config = { "min.insync.replicas" = 2 } }
topic = [{ name = "t", partitions = 2 }]
producer = [{ name = "w", in_flight = 2 }, { name = "tx", count = 2, transactional = true }]
consumer = [{ name = "r", isolation = "read_committed" }]
group = [{ name = "g", count = 2, protocols = ["classic", "consumer"] }]
share_group = [{ name = "q", count = 2 }]
)";

constexpr std::uint64_t valid_seeds = 20;

// Performs random steps, and notes which values their outcomes promise or rule out.
class RandomSteps {
 public:
  explicit RandomSteps(std::uint64_t seed) : random_(seed) {}

  void perform(Driver& driver, int count) {
    driver_ = &driver;
    note_send(step("send", "client='w', topic='t'"));
    for (int i = 0; i < count; ++i) {
      switch (random_.below(10)) {
        case 0: disturb(); break;
        case 1: note_send(step("send", "client='w', count=2, " + some_partition())); break;
        case 2: read(); break;
        case 3:
        case 4:
        case 5: transact(any({"tx-0", "tx-1"})); break;
        case 6:
        case 7:
        case 8: act_as(any({"g-0", "g-1"})); break;
        default: share(any({"q-0", "q-1"}));
      }
    }
  }

  /// Returns the values whose presence in the final reads contradicts an outcome.
  std::vector<std::int64_t> contradictions(const checkers::LogHistory& history) const {
    std::set<std::int64_t> read;
    for (const checkers::LogOperation& operation : history.operations) {
      for (const checkers::LogRecord& record : history.polled_by(operation)) {
        if (operation.final_read) read.insert(record.value);
      }
    }
    std::vector<std::int64_t> wrong;
    for (const auto& [value, kind] : outcomes_) {
      if (kind != unknown && read.contains(value) != (kind == done)) wrong.push_back(value);
    }
    return wrong;
  }

  std::string log;

 private:
  using enum StepOutcome::Kind;

  std::string any(const std::vector<std::string>& words) {
    return random_.pick(std::span<const std::string>(words));
  }
  std::string some_partition() { return "topic='t', partition=" + any({"0", "1"}); }

  StepOutcome step(const std::string& kind, const std::string& rest = "") {
    StepOutcome outcome = driver_->perform(parsed_step(kind, rest));
    log += fmt::format("{{do='{}', {}}}, # {} {}\n", kind, rest, value_text(outcome.value),
                       outcome.error);
    return outcome;
  }
  // A short timeout leaves the client busy while the next steps begin.
  StepOutcome ask(const std::string& client, const std::string& kind,
                  const std::string& rest = "") {
    return step(kind, fmt::format("client='{}', timeout='{}'{}", client,
                                  any({"2ms", "1s", "3s", "3s"}), rest));
  }

  void note_send(const StepOutcome& outcome) {
    for (const std::int64_t value : numbers_of(outcome, "value")) outcomes_[value] = outcome.kind;
  }

  void disturb() {
    if (std::exchange(has_fault_, false)) return void(step("heal"));
    has_fault_ = true;
    const std::string server = any({"leader of t-0", "coordinator of g", "broker-1"});
    const std::string client = any({"w-0", "tx-0", "r-0", "g-0", "g-1", "q-0"});
    const std::string kind = any({"kill", "power_loss", "pause", "partition"});
    const std::string node = "node='" + any({server, client}) + "'";
    step(kind, node + (kind == "partition" ? ", peer='servers'" : ""));
    step("wait", "for='" + any({"10ms", "2500ms"}) + "'");
  }

  void read() {
    const std::string kind = any({"poll", "poll", "seek", "read"});
    if (kind == "poll") ask("r", kind, ", wait='100ms'");
    if (kind == "seek") ask("r", kind, ", offset=1, " + some_partition());
    if (kind == "read") step(kind, "timeout='1s', " + some_partition());
  }

  // A record of a transaction is absent unless a commit may have taken effect.
  void transact(const std::string& producer) {
    std::vector<std::int64_t>& open = open_[producer];
    const std::string kind = any({"send", "send", "send_offsets", "commit", "abort"});
    if (ask(producer, "begin").kind == done) open.clear();
    if (kind == "send_offsets")
      return void(ask(producer, kind, ", member='" + any({"g-0", "g-1"}) + "'"));
    if (kind == "send") {
      const StepOutcome sent = ask(producer, kind, ", " + some_partition());
      const std::int64_t value = numbers_of(sent, "value").at(0);
      outcomes_[value] = failed;
      if (sent.kind != failed) open.push_back(value);
      return;
    }

    const StepOutcome::Kind ended = ask(producer, kind).kind;
    if (kind == "abort" || ended == failed) return;
    for (const std::int64_t value : std::exchange(open, {})) outcomes_[value] = ended;
  }

  void act_as(const std::string& member) {
    const std::string kind = any({"join", "join", "poll", "poll", "poll", "commit_offsets",
                                  "commit_offsets", "leave", "assignment", "fetch_offsets"});
    if (kind == "fetch_offsets") return void(step(kind, "group='g', timeout='1s'"));
    ask(member, kind, kind == "poll" ? ", wait='100ms'" : "");
  }

  void share(const std::string& member) {
    if (random_.chance({1, 6})) return void(ask(member, any({"join", "leave"})));
    ask(member, "poll", ", wait='500ms'");
    if (random_.chance({3, 4}))
      ask(member, "acknowledge", ", type='" + any({"accept", "release", "reject"}) + "'");
  }

  RandomStream random_;
  Driver* driver_ = nullptr;
  bool has_fault_ = false;
  std::map<std::int64_t, StepOutcome::Kind> outcomes_;     // By value.
  std::map<std::string, std::vector<std::int64_t>> open_;  // By producer.
};

RunResult run_random_steps(const Scenario& scenario, std::uint64_t seed, RandomSteps& steps) {
  return drive(scenario, seed, [&](Driver& driver) { steps.perform(driver, 60); }).result;
}

void check_random_steps(std::uint64_t seed, const std::vector<std::string>& settings = {}) {
  RandomSteps steps(seed);
  RunResult result =
      run_random_steps(scenario_for_steps(clients_for_random_steps, settings), seed, steps);
  INFO("seed " << seed << "\n" << steps.log);
  result.omissions.clear();  // A fault may hit a client that is idle.
  CHECK_THAT(complaints_of(result), Catch::Matchers::Equals(""));
  CHECK(steps.contradictions(result.history).empty());
}

}  // namespace

TEST_CASE("random steps: the broker is valid, and the final reads agree with each outcome") {
  for (std::uint64_t seed = 1; seed <= valid_seeds; ++seed) check_random_steps(seed);
}

TEST_CASE("random steps: the same holds for many seeds", "[nightly]") {
  for (std::uint64_t seed = valid_seeds + 1; seed <= 150; ++seed) check_random_steps(seed);
}

TEST_CASE("random steps: they find known bugs") {
  const std::string bug = GENERATE("read-past-last-stable", "aborts-forgotten",
                                   "commit-of-old-generation", "coordinator-answers-early");
  const Scenario scenario = scenario_for_steps(clients_for_random_steps, {"bug=['" + bug + "']"});
  std::uint64_t seed = 1;
  for (; seed <= valid_seeds; ++seed) {
    RandomSteps steps(seed);
    if (!run_random_steps(scenario, seed, steps).findings.empty()) break;
  }
  INFO(bug);
  CHECK(seed <= valid_seeds);
}
