// The workload `reconfig`: an administrator changes the members of the ensemble.
#include <iterator>

#include "base/text.h"
#include "harness/systems/zookeeper/workloads/workload.h"
#include "zookeeper/protocol/path.h"
#include "zookeeper/tree/members.h"

namespace faultline::harness::zk {
namespace {

class ReconfigWorkload final : public Workload {
 public:
  using Workload::Workload;

  std::vector<zookeeper::Id> credentials(const ClientSpec& /*client*/) const override {
    return {{"digest", std::string(super_credentials)}};
  }

  /// Switches a random member from voter to observer, or the reverse.
  Result<> step(Worker& worker) override {
    const Response config =
        TRY(worker.retry({.code = OpCode::get_data, .path = std::string(zookeeper::config_path)}));
    const zookeeper::Configuration present =
        zookeeper::parse_configuration(as_text(config.data.value())).value();
    worker.done();
    if (present.members.empty() || state_.run.is_over()) return {};

    auto [id, member] = *std::next(present.members.begin(),
                                   worker.random().between(0, std::ssize(present.members) - 1));
    member.is_observer = !member.is_observer;
    const std::string line = to_string(zookeeper::Configuration{{{id, member}}});
    TRY(worker.call({.operation = {.code = OpCode::reconfig},
                     .reconfig = {.joining = line.substr(0, line.find('\n')),
                                  .from_version = present.version}}));
    return {};
  }
};

}  // namespace

constinit const WorkloadType reconfig_type{
    .make = make_workload<ReconfigWorkload>, .needs_simulator = true, .changes_voters = true};

}  // namespace faultline::harness::zk
