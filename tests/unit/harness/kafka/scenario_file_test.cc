#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/system.h"

TEST_CASE("scenario file: acks may be a number, and an old key names the new one") {
  const auto problem_of = [](const std::string& text) {
    const ReadScenario read = read_scenario(kafka_system(), text, "old");
    return read.problems.empty() ? "" : read.problems.front().message;
  };
  CHECK(problem_of("topic = [{ name = 't' }]\nproducer = [{ name = 'p', acks = 1 }]").empty());
  CHECK(problem_of("cluster.controllers_apart = true") ==
        "'controllers_apart' is now called 'dedicated_controllers'");
  CHECK(problem_of("exhibit = []") == "'exhibit' is now called 'bug'");
}

TEST_CASE("scenario file: an earlier spelling means the same as the current one") {
  const auto read_with = [](const std::string& key, const std::string& rule,
                            const std::string& probe) {
    const std::string text =
        "branch = [{ at = '1s', " + key + " = true }]\nexpect.finding = '" + rule +
        "'\nfault = [{ at = '1s', kind = 'kill', node = 'actor', when = '" + probe + "' }]";
    const ReadScenario read = read_scenario(kafka_system(), text, "old");
    for (const Problem& problem : read.problems) FAIL(problem.message);
    return write_scenario(read.scenario);
  };

  CHECK(read_with("calm", "surprise", "damaged_log_mended") ==
        read_with("fault_free", "unexpected-error", "damaged_log_repaired"));
}
