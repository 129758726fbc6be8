#include "harness/report/live.h"

#include <fmt/format.h>

#include <set>
#include <utility>

namespace faultline::harness {

std::string LiveView::changes(const Run& run, const Deployment& deployment) {
  const std::chrono::duration<double> now = run.world.now() - run.began();
  std::string lines;
  const auto show = [&](const std::string& label, const std::string& state) {
    if (std::exchange(shown_[label], state) != state)
      lines += fmt::format("{:7.1f} s  {:<10} {}\n", now.count(), label, state);
  };
  const auto list_of = [](const std::set<std::string>& items) {
    return items.empty() ? "none" : fmt::format("{}", fmt::join(items, "; "));
  };

  std::set<std::string> faults;
  for (const Nemesis::InForce& fault : run.faults_in_force())
    faults.insert(fmt::format("{} {}{}", info_of(fault.kind).name, fault.node,
                              fault.peer.empty() ? "" : " | " + fault.peer));
  std::set<std::string> down;
  for (const std::string& server : run.topology.servers) {
    if (!run.is_running(server)) down.insert(server);
  }

  show("faults", list_of(faults));
  show("down", list_of(down));
  for (const reports::Row& row : deployment.status()) show(row.label, row.text);
  return lines;
}

}  // namespace faultline::harness
