// With an empty ISR and ELR, the controller waits for all replicas that last had everything, or for
// every replica if all of those have lost their disks. It elects the one with the greatest epoch
// and end, and marks the partition as recovering, because records may be lost.
#include "broker/controller/election.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"

namespace faultline::controller {

using metadata::contains;

namespace {

template <class Keep>
std::vector<BrokerId> filtered(const std::vector<BrokerId>& ids, Keep&& keep) {
  std::vector<BrokerId> kept;
  std::copy_if(ids.begin(), ids.end(), std::back_inserter(kept), keep);
  return kept;
}

std::vector<BrokerId> united(std::vector<BrokerId> ids, const std::vector<BrokerId>& more) {
  for (const BrokerId id : more) {
    if (!contains(ids, id)) ids.push_back(id);
  }
  return ids;
}

/// Computes a partition's next record by the rules in election.h.
class Settlement {
 public:
  Settlement(const PartitionRecord& before, const PartitionChange& change,
             const ElectionRules& rules)
      : before_(before), change_(change), rules_(rules), next_(before) {}

  std::optional<PartitionRecord> run() {
    if (change_.replicas.has_value()) next_.replicas = *change_.replicas;
    if (change_.adding.has_value()) next_.adding = *change_.adding;
    if (change_.removing.has_value()) next_.removing = *change_.removing;
    if (change_.recovering.has_value()) next_.recovering = *change_.recovering;

    shrink_isr();
    find_eligible();
    elect();
    number();

    ENSURE(next_.leader == no_broker || contains(next_.isr, next_.leader));
    ENSURE(next_.leader == before_.leader || next_.leader_epoch != before_.leader_epoch);
    if (next_ == before_) return std::nullopt;
    next_.partition_epoch = before_.partition_epoch + 1;
    return std::move(next_);
  }

 private:
  bool present(BrokerId id) const {
    return contains(next_.replicas, id) && rules_.image.active(id);
  }
  bool lost(BrokerId id) const {
    return contains(change_.lost_data, id) || contains(change_.lost_disk, id);
  }
  bool isr_is_large_enough() const {
    if (bug(bugs::kafka_0_8)) return !next_.isr.empty();
    return next_.isr.size() >=
           replication::effective_min_isr(rules_.min_insync_replicas, next_.replicas.size());
  }

  void shrink_isr() {
    const auto keeps_data = [&](BrokerId id) { return contains(next_.replicas, id) && !lost(id); };
    // The members of a new ISR were checked when it was accepted. If the current ISR is kept, its
    // inactive brokers are removed.
    next_.isr = change_.isr.has_value() ? filtered(*change_.isr, keeps_data)
                                        : filtered(before_.isr, [&](BrokerId id) {
                                            return keeps_data(id) && rules_.image.active(id);
                                          });
  }

  // Computes the eligible leader replicas (ELR) and the last known ELR.
  void find_eligible() {
    next_.elr.clear();
    next_.last_known_elr.clear();
    if (isr_is_large_enough()) return;
    const std::vector<BrokerId> had_all =
        change_.forget_elr ? before_.isr : united(before_.isr, before_.elr);
    const auto still_has_all = [&](BrokerId id) {
      return contains(next_.replicas, id) && !contains(next_.isr, id) && !lost(id);
    };
    next_.elr = filtered(had_all, still_has_all);
    if (bug(bugs::kip_966)) trust_last_isr_member();
    if (!rules_.eligible_leaders) trust_last_isr_member();

    if (!rules_.compares_logs) return remember_last_leader();
    // These replicas once had all committed records, and nothing has been committed since. If no
    // complete replica is left, their logs are worth waiting for.
    const std::vector<BrokerId> worth_asking =
        change_.ask_all ? next_.replicas
                        : united(before_.last_known_elr, united(before_.elr, before_.isr));
    next_.last_known_elr = filtered(worth_asking, [&](BrokerId id) {
      return contains(next_.replicas, id) && !contains(next_.isr, id) && !contains(next_.elr, id) &&
             !contains(change_.lost_disk, id);
    });
  }

  // The last leader is the first member of the ELR for as long as it is eligible. It is
  // remembered even if a new min.insync.replicas clears the ELR.
  void remember_last_leader() {
    if (!next_.isr.empty()) return;
    const std::vector<BrokerId> had_all = united(before_.isr, before_.elr);
    std::vector<BrokerId> last = before_.last_known_elr;
    if (last.empty() && !had_all.empty()) last = {had_all.front()};
    next_.last_known_elr = filtered(last, [&](BrokerId id) {
      return contains(next_.replicas, id) && !contains(next_.elr, id);
    });
  }

  // Before KIP-966, only the last member of the ISR may lead again, regardless of what has happened
  // to its disk.
  void trust_last_isr_member() {
    next_.elr.clear();
    if (!next_.isr.empty()) return;
    next_.elr = filtered(before_.isr.empty() ? before_.elr : before_.isr,
                         [&](BrokerId id) { return contains(next_.replicas, id); });
  }

  BrokerId clean_candidate() const {
    const std::vector<BrokerId>& candidates = next_.isr.empty() ? next_.elr : next_.isr;
    const auto first = std::find_if(next_.replicas.begin(), next_.replicas.end(), [&](BrokerId id) {
      return contains(candidates, id) && present(id);
    });
    return first == next_.replicas.end() ? no_broker : *first;
  }

  BrokerId unclean_candidate() const {
    if (change_.elect_unclean != no_broker && present(change_.elect_unclean))
      return change_.elect_unclean;
    if (!rules_.compares_logs && next_.elr.empty()) {
      const auto last =
          std::ranges::find_if(next_.last_known_elr, [&](BrokerId id) { return present(id); });
      if (last != next_.last_known_elr.end()) return *last;
    }

    bool allowed = rules_.unclean_allowed || change_.election == Election::unclean;
    if (bug(bugs::kafka_0_8)) allowed = true;
    if (!allowed) return no_broker;

    // A replica that is still being added may have almost no records. It leads only at the request
    // of an operator, who knows that the other replicas are lost.
    const bool asked_for = change_.election == Election::unclean;
    if (asked_for && present(rules_.longest_log)) return rules_.longest_log;
    const auto established = [&](BrokerId id) {
      return present(id) && !contains(next_.adding, id);
    };
    if (established(rules_.longest_established)) return rules_.longest_established;
    auto first = std::ranges::find_if(next_.replicas, established);
    if (first == next_.replicas.end() && asked_for)
      first = std::ranges::find_if(next_.replicas, [&](BrokerId id) { return present(id); });
    return first == next_.replicas.end() ? no_broker : *first;
  }

  void elect() {
    const bool may_stay = contains(next_.isr, next_.leader);
    const bool preferred =
        change_.election == Election::preferred && contains(next_.isr, next_.replicas.front());
    if (preferred) {
      next_.leader = next_.replicas.front();
    } else if (!may_stay) {
      next_.leader = clean_candidate();
      if (next_.leader == no_broker) elect_uncleanly();
    }
    if (next_.leader == no_broker) return ask_all_replicas();

    if (contains(next_.isr, next_.leader)) return;
    // The leader was elected from the ELR, and now moves to the ISR.
    next_.isr = {next_.leader};
    reachable(probes::elected_from_elr, next_.leader);
    std::erase(next_.elr, next_.leader);
    if (!isr_is_large_enough()) return;
    next_.elr.clear();
    next_.last_known_elr.clear();
  }

  // Makes every replica a candidate if all complete replicas have lost their disks. A replica that
  // had been lagging then has more records than they do.
  void ask_all_replicas() {
    if (rules_.compares_logs && next_.isr.empty() && next_.elr.empty() &&
        next_.last_known_elr.empty())
      next_.last_known_elr = next_.replicas;
  }

  void elect_uncleanly() {
    next_.leader = unclean_candidate();
    if (next_.leader == no_broker) return;
    next_.isr = {next_.leader};
    next_.elr.clear();
    next_.last_known_elr.clear();
    reachable(probes::elected_uncleanly);
    next_.recovering = true;
  }

  void number() {
    const bool replica_removed =
        std::any_of(before_.replicas.begin(), before_.replicas.end(),
                    [&](BrokerId id) { return !contains(next_.replicas, id); });
    if (next_.leader == before_.leader && !replica_removed) return;
    // No log reaches this epoch, and a false report must not use up all epochs.
    constexpr std::int32_t reported_epoch_max = INT32_MAX / 2;
    next_.leader_epoch =
        std::max(before_.leader_epoch, std::min(change_.epoch_of_log, reported_epoch_max)) + 1;
  }

  const PartitionRecord& before_;
  const PartitionChange& change_;
  const ElectionRules& rules_;
  PartitionRecord next_;
};

}  // namespace

std::optional<PartitionRecord> settle(const PartitionRecord& before, const PartitionChange& change,
                                      const ElectionRules& rules) {
  return Settlement(before, change, rules).run();
}

}  // namespace faultline::controller
