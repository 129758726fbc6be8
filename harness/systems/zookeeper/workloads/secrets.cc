// The workload `secrets`: znodes with an ACL, of which other clients must learn nothing.
#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

class SecretsWorkload final : public Workload {
 public:
  using Workload::Workload;

  std::vector<zookeeper::Id> credentials(const ClientSpec& client) const override {
    return {{"digest", client.name + ":password"}};
  }

  Result<> set_up(Worker& worker) override { return worker.create_all({"/secrets"}); }

  /// Uses a znode that only this client may read, below a parent that other clients watch.
  Result<> step(Worker& worker) override {
    Operation secret = creation("/secrets/" + worker.name());
    secret.acl = {{zookeeper::permission::all, {"auth", ""}}};
    TRY(worker.retry(secret));
    TRY(worker.call(worker.next_value_for(secret.path)));
    if (TRY(worker.call({.code = OpCode::remove, .path = secret.path})).error == ErrorCode::ok)
      worker.done();
    return {};
  }
};

}  // namespace

constinit const WorkloadType secrets_type{.make = make_workload<SecretsWorkload>};

}  // namespace faultline::harness::zk
