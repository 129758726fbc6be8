// The workload `lock`: clients take turns to write to a resource outside ZooKeeper.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/run/client_pause.h"
#include "harness/systems/zookeeper/deployment.h"
#include "harness/systems/zookeeper/workloads/lock_recipe.h"
#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

class LockWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> set_up(Worker& worker) override { return worker.create_all({"/lock"}); }

  /// The locked resource is outside ZooKeeper. The client cannot know whether it still holds the
  /// lock when its write reaches the resource.
  Result<> step(Worker& worker) override {
    const Hold hold = TRY(acquire(worker, "/lock"));
    holders_.insert(worker.name());

    for (int writes = 0; writes < writes_per_turn && worker.client().is_connected(); ++writes) {
      TRY(worker.pause());
      const bool is_accepted = !worker.spec().fencing || hold.token >= highest_token_;
      const std::string text =
          worker.spec().fencing ? "a write to the resource with token " + zookeeper::hex(hold.token)
                                : "a write to the resource";
      const std::uint32_t operation = worker.session().add_operation(
          text, hold.path, is_accepted ? checkers::Outcome::ok : checkers::Outcome::fail);
      if (!is_accepted) {
        ++refused_writes_;
        break;
      }

      highest_token_ = std::max(highest_token_, hold.token);
      state_.history.guarded_writes.push_back(
          {worker.name(), hold.path, hold.acquired, operation, state_.now()});
      worker.done();
    }

    forget(worker.name());
    TRY(worker.retry({.code = OpCode::remove, .path = hold.path}));
    return {};
  }

  void forget(const std::string& client) override { holders_.erase(client); }

  NodeNames resolve(std::string_view word) const override {
    return word == role::lock_holder ? NodeNames(holders_.begin(), holders_.end()) : NodeNames();
  }

  void add_status(std::vector<reports::Row>& rows) const override {
    rows.push_back({"lock", fmt::format("{} believe to hold it", holders_.size())});
  }

  Duration longest_turn(const ClientSpec& client) const override {
    return writes_per_turn * within_run(state_.run, client.every.high);
  }

  void add_metrics(RunResult& result) const override {
    result.metrics.push_back(
        {"fenced_writes", "writes of former lock holders refused", refused_writes_});
  }

 private:
  static constexpr int writes_per_turn = 3;

  std::set<std::string> holders_;      // The clients that believe that they hold the lock.
  zookeeper::Zxid highest_token_ = 0;  // Of the writes that the resource has accepted.
  std::uint64_t refused_writes_ = 0;
};

}  // namespace

constinit const WorkloadType lock_type{.make = make_workload<LockWorkload>};

}  // namespace faultline::harness::zk
