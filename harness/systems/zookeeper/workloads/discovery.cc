// The workload `discovery`: services register with ephemeral znodes, and watch each other.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

class DiscoveryWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> set_up(Worker& worker) override { return worker.create_all({"/services"}); }

  /// Each client is a service, and keeps a list of all services. It reads that list again only when
  /// its watch fires.
  Result<> step(Worker& worker) override {
    const std::string name =
        fmt::format("{}-{:x}", worker.name(), worker.client().session() & 0xffffff);
    TRY(worker.retry(creation("/services/" + name, CreateMode::ephemeral)));
    services_[worker.name()] = name;

    const Time leave_at = after(
        worker.env().clock.now(),
        worker.random().exponential(mean_steps_per_session *
                                    (worker.spec().every.low + worker.spec().every.high) / 2));
    for (Result<> woken; woken;) {
      const std::int64_t events = worker.session().event_count();
      Response listed =
          TRY(worker.retry({.code = OpCode::get_children2, .path = "/services", .watch = true}));
      lists_[worker.name()] = std::move(listed.names);
      woken = worker.await_event(events, leave_at);
      if (!woken && woken.error() == Errc::timed_out && state_.run.is_over())
        woken = worker.await_event(events);
      if (!woken && woken.error() != Errc::timed_out) return woken;
    }

    TRY(worker.retry({.code = OpCode::close}));
    return Error(Errc::closed);
  }

  void forget(const std::string& client) override {
    services_.erase(client);
    lists_.erase(client);
  }

  bool must_finish_steps() const override { return false; }

  std::string false_belief() const override {
    for (const ClientSpec& client : state_.spec.clients) {
      if (client.workload == WorkloadKind::discovery && !is_known_to(client.name))
        return client.name + " has a wrong list of services";
    }
    return {};
  }

 private:
  /// Returns whether the client lists exactly the registered services.
  bool is_known_to(const std::string& client) const {
    std::vector<std::string> registered;
    registered.reserve(services_.size());
    for (const auto& [owner, service] : services_) registered.push_back(service);
    const auto list = lists_.find(client);
    return list != lists_.end() && std::ranges::is_permutation(list->second, registered);
  }

  std::map<std::string, std::string> services_;  // By client, as are the lists.
  std::map<std::string, std::vector<std::string>> lists_;
};

}  // namespace

constinit const WorkloadType discovery_type{.make = make_workload<DiscoveryWorkload>};

}  // namespace faultline::harness::zk
