// Tests how a scenario holds back single requests, or sends them in old versions.

#include "catch2.h"
#include "harness/run/run.h"
#include "harness/scenario/scenario_file.h"
#include "harness/systems/broker/system.h"

using namespace faultline;
using namespace faultline::harness;

namespace {

constexpr std::string_view patient_clients = R"(duration = "5s"
topic = [{ name = "t" }]
producer = [{ name = "writer", request_timeout = "10s", delivery_timeout = "20s" }]
group = [{ name = "readers" }]
)";

ReadScenario patient_clients_with(const std::string& setting) {
  return read_scenario(kafka_system(), patient_clients, "requests", std::vector{setting});
}

RunResult run_of_patient_clients(const std::string& setting) {
  const ReadScenario read = patient_clients_with(setting);
  REQUIRE(read.problems.empty());
  RunResult result = run_scenario(read.scenario, 1);
  CHECK(result.outcome == RunResult::Outcome::valid);
  return result;
}

}  // namespace

TEST_CASE("holds: a hold stops only its request, and ends after its time or at its probe") {
  const std::string kind = GENERATE("hold_request", "hold_response");
  const auto fault = [&](const std::string& rest) {
    return "fault=[{ at = '1s', kind = '" + kind + "', node = 'writer-0', for = '3s', " + rest +
           " }]";
  };
  const auto outage = [&](const std::string& rest) {
    return run_of_patient_clients(fault(rest)).service->write_outage;
  };
  CHECK(outage("request = 'Produce'") >= 3s);
  CHECK(outage("request = 'EndTxn'") < 100ms);
  CHECK(outage("request = 'Produce', release_when = 'member_heartbeats'") < 500ms);
  CHECK(patient_clients_with(fault("request = 'Produse'")).problems.size() == 1);
}

TEST_CASE("old versions: the clients send other bytes, and lose nothing") {
  CHECK(run_of_patient_clients("old_versions=true").hash !=
        run_of_patient_clients("old_versions=false").hash);
}
