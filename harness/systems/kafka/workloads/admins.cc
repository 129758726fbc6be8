// The workload of the [[admin]] tables, whose actions include the conformance tests. admin_load.h
// is the program of their nodes.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <vector>

#include "harness/systems/kafka/omissions.h"
#include "harness/systems/kafka/workloads/admin_load.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

class AdminsWorkload final : public Workload {
 public:
  explicit AdminsWorkload(ScenarioClients& clients)
      : Workload(clients), ledger_{.series = clients.tests()} {
    for (const Admin& table : state_.spec.admins) {
      for (std::int64_t i = 0; i < table.count; ++i) {
        AdminLife& life =
            lives_.emplace_back(AdminLife{.node = ScenarioClients::node_name(table.name, i)});
        clients.add_client(life.node, [this, &table, &life](Env& env) {
          run_admin(env, state_, table, life, ledger_);
        });
        if (table.once) testers_.push_back(&life);
      }
    }
  }

  bool drive() override {
    if (testers_.empty()) return false;
    state_.run.wait_until(
        [this] { return std::ranges::all_of(testers_, &AdminLife::has_finished); },
        after(state_.now(), state_.scenario.duration));
    return true;
  }

  // An admin picks one of its actions at random, so it only has to complete any of them.
  void check(OmissionList& omissions) override {
    ledger_.odd_requests.report(state_.run);
    for (const Admin& admin : omissions.stated().admins) {
      const bool was_off = OmissionList::is_off(admin, state_.spec.admins);
      const bool has_acted = std::ranges::any_of(admin.actions, [&](AdminAction action) {
        return ledger_.tallies[{admin.name, action}].done > 0;
      });
      for (const AdminAction action : std::set(admin.actions.begin(), admin.actions.end())) {
        const AdminLedger::Tally& tally = ledger_.tallies[{admin.name, action}];
        if (!was_off) omissions.count_action(name_of(action), tally.done);
        if (tally.done == 0)
          omissions.add(OmissionList::Kind::action,
                        {fmt::format("admin {} completed no {}", admin.name, name_of(action)),
                         tally.last_error, has_acted || omissions.has_random_clients(), was_off});
      }
    }
  }

 private:
  AdminLedger ledger_;
  std::deque<AdminLife> lives_;
  std::vector<const AdminLife*> testers_;  // Those with `once`. The workload ends with the last.
};

}  // namespace

std::unique_ptr<Workload> make_admins_workload(ScenarioClients& clients) {
  return std::make_unique<AdminsWorkload>(clients);
}

}  // namespace faultline::harness
