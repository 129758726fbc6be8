// The first voters of an ensemble that began empty have the directory id (1, ID), and a server that
// began alone has (2, a random number).
#include "zookeeper/server/founding.h"

#include <algorithm>

namespace faultline::zookeeper {

Founding decide_founding(const Members& members, std::int32_t self, Zxid imported,
                         const std::map<std::int32_t, Standing>& responses) {
  if (members.empty()) return Founding::found_alone;

  for (const auto& [id, other] : responses) {
    const bool has_begun =
        other.phase == Standing::Phase::founded || other.phase == Standing::Phase::running;
    if (has_begun && other.imported < imported) return Founding::refuse_import;
    if (other.phase == Standing::Phase::running) return Founding::join;
  }

  const auto is_starting = [](const auto& other) {
    return other.second.phase == Standing::Phase::starting;
  };
  if (members.at(self).is_observer || std::ranges::any_of(responses, is_starting))
    return Founding::wait;

  const bool all_have_responded = responses.size() + 1 == count_participants(members);
  // The newest import wins. Among equal imports, the highest server id wins.
  const bool has_better_import = std::ranges::any_of(responses, [&](const auto& other) {
    return other.second.imported >= 0 &&
           std::pair(other.second.imported, other.first) > std::pair(imported, self);
  });
  if (has_better_import) return Founding::wait;
  if (imported >= 0) return all_have_responded ? Founding::found_alone : Founding::wait;
  if (all_have_responded) return Founding::found;
  return responses.size() + 1 > count_participants(members) / 2 ? Founding::found_soon
                                                                : Founding::wait;
}

}  // namespace faultline::zookeeper
