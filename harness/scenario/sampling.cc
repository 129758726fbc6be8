#include "harness/scenario/sampling.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "base/sort.h"
#include "checkers/rules.h"
#include "harness/faults/fault_reach.h"
#include "harness/scenario/rolls.h"
#include "harness/scenario/text_values.h"
#include "harness/system.h"

namespace faultline::harness {
namespace {

// A run has at most this many faults of one family. More faults would only be repetitions.
constexpr std::size_t max_faults_per_family = 10'000;
// Most races need two faults: one that changes a role, and one that makes somebody late to notice.
constexpr Ratio second_fault{3, 4};

template <class T>
Range<T> one_value(RandomStream random, const Range<T>& range) {
  const T value = random.between(range.low, range.high);
  return {value, value};
}

// Samples a parameter from the scenario's range, or else from the default range of the fault kind.
// Clears the parameter if the kind does not take it.
template <class T>
void fix_parameter(const RandomSource& source, std::string_view key,
                   std::optional<Range<T>>& stated, const std::optional<Range<T>>& standard) {
  stated = standard ? std::optional(one_value(source.stream(key), stated.value_or(*standard)))
                    : std::nullopt;
}

class FaultSampler {
 public:
  explicit FaultSampler(SampledScenario& sampled)
      : sampled_(sampled), scenario_(sampled.scenario), topology_(topology_of(scenario_)) {}

  void run() {
    for (FaultSpec& fault : scenario_.faults) {
      const std::string words = item_path("fault", sampled_.stated_faults.size()) + " (" +
                                std::string(info_of(fault.kind).name) + " at " +
                                format_duration(fault.at.low) + ")";
      fix_fault(fault, is_picked_late(fault));
      sampled_.stated_faults.emplace_back(fault.id, words);
    }
    // The faults of a family become [[fault]] tables, but a run may still miss some of them.
    const std::string_view missed = checkers::anomaly::not_performed;
    if (!scenario_.chaos.families.empty() && std::ranges::count(scenario_.tolerate, missed) == 0)
      scenario_.tolerate.emplace_back(missed);
    Families families;
    for (const auto& [name, family] : scenario_.chaos.families) {
      if (family.node == each_server || sampled_.stays(SwarmGroup::chaos, "chaos." + name))
        families.emplace_back(name, family);
    }
    sampled_.has_chaos = !families.empty() && scenario_.chaos.intensity.numerator > 0;
    if (has_episodes(scenario_)) {
      sample_episodes(std::move(families));
    } else {
      for (const auto& [name, family] : families) sample_family(name, family);
    }
    scenario_.chaos = {};
    scenario_.episodes = {.length = scenario_.episodes.length, .from = scenario_.episodes.from};
    topology_ = topology_of(scenario_);  // The topology now includes the sampled node lists.

    // Removes the faults that have no target with this seed, because their node is not in the
    // sampled topology or has no peer.
    std::erase_if(scenario_.faults, [&](const FaultSpec& fault) {
      return miss_of(*scenario_.system, topology_, fault.kind, fault).has_value();
    });
    for (const FaultSpec& fault : scenario_.faults) sampled_.fault_ids.push_back(fault.id);
    sort_range(scenario_.faults, {}, [this](const FaultSpec& fault) {
      return std::tuple<std::int64_t, Duration, const std::string&>(
          has_episodes(scenario_) ? fault.turn : 0, fault.at.low, fault.id);
    });
  }

  void fix_step(FaultSpec& fault) {
    fix_fault(fault, /*is_picked_late=*/topology_.programs.empty() && !is_of_operator(fault.kind));
  }

 private:
  using Families = std::vector<std::pair<std::string, FaultFamily>>;

  // A family is drawn as often, beside the others, as its `every` says. Requires: there is one.
  static const Families::value_type& draw(const Families& families, RandomStream& random) {
    const auto first = [&](const auto& one) { return random.exponential(one.second.every); };
    std::vector<Duration> times(families.size());
    std::ranges::transform(families, times.begin(), first);
    return families[static_cast<std::size_t>(std::ranges::min_element(times) - times.begin())];
  }

  bool restarts_server(const Families::value_type& family) const {
    const NodeSet* const set = find_set(topology_, family.second.node);
    const std::string& node =
        set != nullptr && !set->nodes.empty() ? set->nodes.front() : family.second.node;
    return info_of(*family_kind(family.first, family.second)).restart_after &&
           std::ranges::count(topology_.clients, node) == 0;
  }

  // Returns the steps of the rolling families by their episodes, which count from `first`. A roll
  // begins at once, so that no run is without it. Its steps are about `every` apart.
  std::map<std::int64_t, Families::value_type> rolling_steps(const Families& families,
                                                             std::int64_t first) const {
    std::map<std::int64_t, Families::value_type> steps;
    for (auto [name, family] : families) {
      if (family.node != each_server) continue;
      RandomStream random = sampled_.source.child("rolls").stream(name);
      std::int64_t turn = first;
      for (NodeNames left = topology_.servers; !left.empty(); std::erase(left, family.node)) {
        family.node = random.pick(std::span<const std::string>(left));
        while (!steps.try_emplace(turn, name, family).second) ++turn;
        const Duration pause = random.between(family.every / 2, family.every + family.every / 2);
        turn += (pause + scenario_.episodes.length / 2) / scenario_.episodes.length;
      }
    }
    return steps;
  }

  void sample_episodes(Families others) {
    std::erase_if(others, [this](const auto& one) {
      return miss_of(*scenario_.system, topology_, *family_kind(one.first, one.second), one.second)
          .has_value();
    });
    std::int64_t turn = 0;
    for (const FaultSpec& fault : scenario_.faults) turn = std::max(turn, fault.turn);
    const auto steps = rolling_steps(others, turn + 1);
    std::erase_if(others, [](const auto& one) { return one.second.node == each_server; });

    Families restarts;
    std::erase_if(others, [&](const auto& one) {
      if (restarts_server(one)) restarts.push_back(one);
      return restarts_server(one);
    });
    if (scenario_.episodes.restarts && scenario_.episodes.restarts->numerator == 0)
      restarts.clear();

    // An episode ends as soon as its faults have, so more fit than their length says.
    const Episodes& episodes = scenario_.episodes;
    const std::int64_t last =
        std::min(turn + 1 + 2 * scenario_.duration / episodes.length, turns_max);
    while (++turn <= last) {
      const auto step = steps.find(turn);
      const bool is_step = step != steps.end();
      if (!is_step && others.empty() && restarts.empty()) continue;
      RandomStream random = sampled_.source.child("episodes").stream(std::to_string(turn));
      const std::string moment = episodes.when.empty()
                                     ? std::string(any_moment)
                                     : random.pick(std::span<const std::string>(episodes.when));
      const bool is_restart =
          is_step ? restarts_server(step->second)
                  : others.empty() || (!restarts.empty() &&
                                       random.chance(episodes.restarts.value_or(Ratio{1, 5})));
      const Families& drawn_from = is_restart ? restarts : others;
      const auto& first = is_step ? step->second : draw(drawn_from, random);
      // A step waits for no probe, because it would be lost if none came.
      if (is_step)
        add_to_episode(turn, std::string(any_moment), first, id_of_roll_step(first.first, turn));
      else
        add_to_episode(turn, moment, first);
      Families seconds = others;
      // A restart that waits for a probe of its own can hit the recovery from the first one.
      for (const auto& one : restarts) {
        if (is_restart && !one.second.when.empty()) seconds.push_back(one);
      }
      std::erase(seconds, first);
      if (!seconds.empty() && random.chance(second_fault))
        add_to_episode(turn, moment, draw(seconds, random));
    }
  }

  void add_to_episode(std::int64_t turn, const std::string& moment,
                      const Families::value_type& family, const std::string& id = {}) {
    FaultSpec fault;
    static_cast<FaultParameters&>(fault) = family.second;
    fault.kind = *family_kind(family.first, family.second);
    fault.turn = turn;
    fault.id = id.empty() ? family.first + "-" + std::to_string(turn) : id;
    const bool is_targeted = moment != any_moment && !waits_for_target(topology_, fault);
    if (is_targeted) {
      fault.when = moment;
      // A hold names the sender of its request, and the probe is reached by the receiver.
      if (fault.node.empty() && has_target(fault.kind, fault) && !holds_message(fault.kind))
        fault.node = actor;
    } else if (!waits_for_target(topology_, fault)) {
      fault.delay.reset();
      fault.at = {Duration{}, std::min<Duration>(scenario_.episodes.length / 8, 1s)};
    }
    fix_fault(fault, /*is_picked_late=*/fault.node == actor);
    const Duration left = scenario_.episodes.length - fault.at.low;
    if (fault.lasts && fault.lasts->low > left) fault.lasts = {left, left};
    scenario_.faults.push_back(std::move(fault));
  }

  void sample_family(const std::string& name, const FaultFamily& family) {
    const Chaos& chaos = scenario_.chaos;
    if (chaos.intensity.numerator == 0) return;
    const Duration until = std::min(chaos.until.value_or(scenario_.duration), scenario_.duration);
    const Duration mean = family.every / chaos.intensity.numerator * chaos.intensity.denominator;

    RandomStream intervals = sampled_.source.child("chaos").stream(name);
    Duration at = chaos.from;
    for (std::size_t i = 0; i < max_faults_per_family; ++i) {
      at += intervals.exponential(mean) + 1us;
      if (at >= until) return;

      FaultSpec fault;
      static_cast<FaultParameters&>(fault) = family;
      fault.kind = *family_kind(name, family);
      fault.at = {at, at};
      fault.id = name + "-" + std::to_string(i);
      fix_fault(fault, /*is_picked_late=*/false);
      scenario_.faults.push_back(std::move(fault));
    }
  }

  // Returns whether only the run can tell which nodes of a set the fault can hit: another fault may
  // have stopped one, a role may turn out to be the same node, or a node may lack the file. The
  // nemesis then picks, from the same random stream.
  bool is_picked_late(const FaultSpec& fault) const {
    const auto may_have_stopped_node = [&](const FaultSpec& other) {
      const auto down =
          other.restart_after ? other.restart_after : info_of(other.kind).restart_after;
      return &other != &fault && down && other.at.low <= fault.at.high &&
             (waits_for_target(topology_, other) || waits_for_target(topology_, fault) ||
              fault.at.low - other.at.high <= down->high);
    };
    const auto is_role = [&](const std::string& word) {
      return word == actor || word == subject || find_role(topology_, word) != nullptr;
    };
    return topology_.programs.empty() && !is_of_operator(fault.kind) &&
           (is_role(fault.node) || is_role(fault.peer) || fault.kind == FaultKind::bit_rot ||
            std::ranges::any_of(scenario_.faults, may_have_stopped_node));
  }

  // Gives the fault an id, picks its nodes, and narrows each of its ranges to one value.
  void fix_fault(FaultSpec& fault, bool is_picked_late) {
    const FaultInfo& info = info_of(fault.kind);
    if (fault.id.empty())
      fault.id = free_id(std::string(info.name) + "@" + format_duration(fault.at.low));
    const RandomSource source = fault_source(sampled_.source.seed(), fault.id);
    fault.at = one_value(source.stream("at"), fault.at);

    if (has_target(fault.kind, fault) && (!is_picked_late || fault.node == some_servers))
      pick_node(source.stream("node"), fault.node, fault.node.empty(), fault.peer);
    if (info.takes_peer && !means_all_peers(topology_, fault) &&
        (!is_picked_late || fault.peer == some_servers))
      pick_node(source.stream("peer"), fault.peer, false, fault.node);

    if (waits_for_target(topology_, fault))
      fix_parameter(source, "delay", fault.delay, {Range<Duration>{}});
    // The fault outlasts the workload, so that healing is what ends it.
    for (std::optional<Range<Duration>>* time : {&fault.lasts, &fault.restart_after}) {
      if (!*time || (*time)->high != forever) continue;
      const Duration rest = scenario_.duration - fault.at.low + 1ms;
      **time = {std::min((*time)->low, rest), rest};
    }
    fix_parameter(source, "for", fault.lasts, info.lasts);
    fix_parameter(source, "restart_after", fault.restart_after, info.restart_after);
    // An error has a latency only if it states one.
    fix_parameter(source, "latency", fault.latency,
                  fault.kind == FaultKind::error_response ? fault.latency : info.latency);
    fix_parameter(source, "by", fault.by, info.by);
    fix_parameter(source, "count", fault.count, info.count);
    fix_parameter(source, "ppm", fault.ppm, info.ppm);
    fix_parameter(source, "factor", fault.factor, info.factor);
    if (info.share && !fault.share) fault.share = info.share;
  }

  // Returns an unused id, so that even two faults of the same kind at the same time have separate
  // random streams.
  std::string free_id(const std::string& wanted) const {
    const auto taken = [&](const std::string& id) {
      return std::ranges::count(scenario_.faults, id, &FaultSpec::id) > 0;
    };
    if (!taken(wanted)) return wanted;
    for (int i = 2;; ++i) {
      if (std::string next = wanted + "#" + std::to_string(i); !taken(next)) return next;
    }
  }

  // Replaces `word` with a random choice if it means "any node of a set", or if `is_usual_victim`
  // is set. `other_end` is never chosen.
  void pick_node(RandomStream random, std::string& word, bool is_usual_victim,
                 const std::string& other_end) const {
    const NodeSet* set = find_set(topology_, word);
    if (!is_usual_victim && (set == nullptr || set->means_all)) return;
    NodeNames nodes = is_usual_victim ? topology_.usual_victims : set->nodes;
    std::erase(nodes, other_end);
    if (!nodes.empty())
      word = word == some_servers ? pick_list(random, nodes) : pick_name(random, nodes);
  }

  // Returns a random non-empty subset of `nodes` as a comma-separated list. One node is picked
  // first, and each other node is included independently with probability 1/2.
  static std::string pick_list(RandomStream random, const NodeNames& nodes) {
    const std::string& certain = pick_name(random, nodes);
    const std::uint64_t salt = ~random.next();
    std::string list;
    for (const std::string& node : nodes) {
      if (node == certain || hash_text(node, salt) % 2 == 0)
        list += (list.empty() ? "" : ", ") + node;
    }
    return list;
  }

  SampledScenario& sampled_;
  Scenario& scenario_;
  Topology topology_;
};

}  // namespace

bool SampledScenario::stays(SwarmGroup group, const std::string& what) {
  if (std::ranges::count(scenario.swarm, group) == 0 ||
      source.child("swarm").stream(what).chance({1, 2}))
    return true;
  mask.push_back(what + " off");
  return false;
}

void SampledScenario::fix(const std::string& what, Range<std::int64_t>& range) {
  if (range.low == range.high) return;
  range = one_value(source.child("cluster").stream(what), range);
  mask.push_back(what + " = " + std::to_string(range.low));
}

void sample_step(SampledScenario& sampled, FaultSpec& fault) {
  FaultSampler(sampled).fix_step(fault);
}

RandomSource fault_source(std::uint64_t seed, std::string_view id) {
  return RandomSource(seed).child("fault").child(id);
}

const std::string& pick_name(RandomStream random, const std::vector<std::string>& names) {
  ENSURE(!names.empty());
  const std::uint64_t sample = random.next();
  return *std::max_element(
      names.begin(), names.end(), [&](const std::string& a, const std::string& b) {
        return std::pair(hash_text(a, sample), a) < std::pair(hash_text(b, sample), b);
      });
}

bool tolerates_omissions(const Scenario& scenario) {
  return std::ranges::contains(scenario.tolerate, checkers::anomaly::not_performed) ||
         std::ranges::contains(scenario.tolerate, checkers::anomaly::vacuous);
}

SampledScenario sample(const Scenario& scenario, std::uint64_t seed) {
  SampledScenario sampled{scenario, RandomSource(seed)};
  if (scenario.buggify) sampled.scenario.buggify = sampled.stays(SwarmGroup::code, "buggify");
  if (scenario.random_schedule)
    sampled.scenario.random_schedule = sampled.stays(SwarmGroup::code, "random_schedule");
  scenario.system->sample(sampled);
  FaultSampler(sampled).run();
  if (std::ranges::count(scenario.swarm, SwarmGroup::clients) > 0)
    sampled.with_all_clients = scenario;
  sampled.scenario.swarm.clear();
  return sampled;
}

}  // namespace faultline::harness
