#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"

TEST_CASE("scenario file: acks may be a number") {
  const auto problem_of = [](const std::string& text) {
    const ReadScenario read = read_scenario(kafka_system(), text, "old");
    return read.problems.empty() ? "" : read.problems.front().message;
  };
  CHECK(problem_of("topic = [{ name = 't' }]\nproducer = [{ name = 'p', acks = 1 }]").empty());
}
