// Tests that `faultline drive` outlives a system that hangs or throws.
#include "cli/testing/drive/drive_worker.h"

#include <atomic>

#include <csignal>

#include "catch2.h"
#include "harness/steps/client_calls.h"

namespace faultline::cli {
namespace {

constexpr harness::CallKind<> spinning_call("spin", "Never returns.");
constexpr harness::CallKind<> throwing_call("throw", "Throws.");

struct BrokenDeployment final : harness::CallDeployment {
  explicit BrokenDeployment(harness::Run& run) : CallDeployment(run) {
    run.add_node("server", [](Env&) {});
    on(spinning_call, [](Env&, harness::NoKeys) -> harness::StepOutcome {
      for (std::atomic<unsigned> turns;;) ++turns;
    });
    on(throwing_call, [](Env&, harness::NoKeys) -> harness::StepOutcome {
      std::signal(SIGABRT, SIG_DFL);  // Catch2 would take the worker's end for its own.
      throw std::runtime_error("broken");
    });
  }
  void check() override {}
};

struct BrokenSystem final : harness::System {
  harness::Topology topology(const harness::Scenario&) const override {
    return {{"server"}, {"client"}};
  }
  std::vector<const harness::StepKind*> step_kinds() const override {
    return {&spinning_call, &throwing_call};
  }
  std::unique_ptr<harness::Deployment> deploy(harness::Run& run) const override {
    return std::make_unique<BrokenDeployment>(run);
  }
};

TEST_CASE("drive: a step that hangs or throws ends the worker, with the cause") {
  const auto [kind, cause] = GENERATE(table<std::string, std::string>(
      {{"spin", "it hung: it computed for 300ms"}, {"throw", "killed by signal 6"}}));
  const BrokenSystem system;
  const auto worker = DriveWorker::start(harness::Scenario(system), {"test", 300ms});
  REQUIRE(worker);
  REQUIRE((*worker)->ask({{"seed", 1}}));
  const Result<JsonReply> reply = (*worker)->ask({{"step", {{"do", kind}}}});
  REQUIRE(!reply);
  CHECK_THAT(reply.error().detail, Catch::Contains(cause));
  CHECK(!(*worker)->is_alive());
}

}  // namespace
}  // namespace faultline::cli
