// The workload `election`: one client leads and writes, and the others wait for their turn.
#include <fmt/format.h>

#include <set>

#include "harness/systems/zookeeper/workloads/lock_recipe.h"
#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

class ElectionWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> set_up(Worker& worker) override { return worker.create_all({"/election", "/elected"}); }

  /// Wins the election, writes for a while, and closes the session. Each write is a multi request
  /// that also checks the leader's znode, so it fails once the leadership is lost.
  Result<> step(Worker& worker) override {
    const Hold hold = TRY(acquire(worker, "/election"));
    leaders_.insert(worker.name());
    while (state_.run.is_over() || !worker.random().chance({1, mean_steps_per_session})) {
      const Response written =
          TRY(worker.call({.operation = {.code = OpCode::multi},
                           .multi = {{.code = OpCode::check, .path = hold.path},
                                     worker.next_value_for("/elected")}}));
      if (written.first_error() == ErrorCode::ok)
        state_.history.guarded_writes.push_back({worker.name(), hold.path, hold.acquired,
                                                 worker.session().last_operation(), state_.now(),
                                                 written.zxid});
      TRY(worker.pause());
    }
    forget(worker.name());
    TRY(worker.retry({.code = OpCode::close}));
    return Error(Errc::closed);
  }

  void forget(const std::string& client) override { leaders_.erase(client); }

  void add_status(std::vector<reports::Row>& rows) const override {
    rows.push_back({"election", fmt::format("{} believe to lead", leaders_.size())});
  }

  bool must_finish_steps() const override { return false; }

  std::string false_belief() const override {
    if (leaders_.size() == 1) return {};
    return fmt::format("{} clients believe that they lead", leaders_.size());
  }

 private:
  std::set<std::string> leaders_;  // The clients that believe that they lead.
};

}  // namespace

constinit const WorkloadType election_type{.make = make_workload<ElectionWorkload>};

}  // namespace faultline::harness::zk
