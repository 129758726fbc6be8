// The workload `script`: each step plays one conformance test.
#include "harness/systems/zookeeper/script_player.h"
#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

class ScriptWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> step(Worker& worker) override {
    return play_script(worker.env(), state_, worker.spec(), worker.random());
  }
};

}  // namespace

constinit const WorkloadType script_type{
    .make = make_workload<ScriptWorkload>, .needs_simulator = true, .expects_first_values = true};

}  // namespace faultline::harness::zk
