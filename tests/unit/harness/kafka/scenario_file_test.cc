
TEST_CASE("scenario file: acks may be a number, and files of older programs are read") {
  const std::string text = R"(
cluster = { brokers = 3, dedicated_controllers = true }
topic = [{ name = "t" }]
producer = [{ name = "p", acks = 1 }]
fault = [{ at = "1s", kind = "kill", node = "controller-2" }, { at = "2s", kind = "split", id = "split-0", node = "broker-1" }]
)";
  const ReadScenario read = read_scenario(text, "old");
  REQUIRE(read.problems.empty());
  CHECK(read.scenario.faults.at(0).node == "controller-1002");
}
