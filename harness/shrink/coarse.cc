#include "harness/shrink/coarse.h"

#include <algorithm>
#include <map>
#include <span>
#include <tuple>
#include <utility>

#include "base/check.h"

namespace faultline::harness {
namespace {

// A failure that seems to need more groups of families than this depends on the timing of the whole
// run. Only late faults can be removed from it, so the remaining runs are saved for the halves.
constexpr std::size_t needed_families_max = 4;

using FaultIndices = std::vector<std::size_t>;
using FaultGroup = std::span<const FaultIndices>;

class CoarsePasses {
 public:
  CoarsePasses(Scenario scenario, const TakeFirstFailing& take)
      : faults_(std::exchange(scenario.faults, {})),
        fault_free_(std::move(scenario)),
        take_(take),
        is_removed_(faults_.size()) {}

  void run(const FaultIndices& unfired) {
    if (!unfired.empty()) remove_first_of(std::vector{FaultGroup(&unfired, 1)});

    const auto kind = [this](std::size_t index) { return faults_[index].kind; };
    const auto family = [this](std::size_t index) {
      const FaultSpec& fault = faults_[index];
      return std::tie(fault.kind, fault.request, fault.when, fault.error);
    };
    const auto time = [this](std::size_t index) { return std::pair(faults_[index].turn, index); };
    bisect(remaining_by(kind), needed_families_max);
    if (remaining_by(family).size() > remaining_by(kind).size())
      bisect(remaining_by(family), needed_families_max);

    // A removal changes the timing, after which a fault that seemed necessary may not be.
    for (std::vector<bool> before; before != is_removed_;) {
      before = is_removed_;
      bisect(remaining_by(time), faults_.size());
    }
  }

 private:
  /// Returns the remaining faults of each key, in the order of the keys.
  std::vector<FaultIndices> remaining_by(const auto& key_of) const {
    std::map<decltype(key_of(0)), FaultIndices> by_key;
    for (std::size_t index = 0; index < faults_.size(); ++index) {
      if (!is_removed_[index]) by_key[key_of(index)].push_back(index);
    }
    std::vector<FaultIndices> units;
    for (auto& [key, unit] : by_key) units.push_back(std::move(unit));
    return units;
  }

  void bisect(const std::vector<FaultIndices>& units, std::size_t needed_max) {
    std::vector<FaultGroup> needed{FaultGroup(units)};
    while (!needed.empty() && needed.size() <= needed_max && runs_left_ > 0) {
      std::vector<FaultGroup> halves_needed;
      for (const FaultGroup group : needed) {
        if (group.size() < 2) continue;
        // The later half is tried first, because its removal leaves the run's beginning unchanged.
        // If one half can be removed, the other is needed, and that takes no run.
        const std::vector halves{group.subspan(group.size() / 2), group.first(group.size() / 2)};
        const std::optional<std::size_t> removed = remove_first_of(halves);
        for (std::size_t half = 0; half < halves.size(); ++half) {
          if (removed != half) halves_needed.push_back(halves[half]);
        }
      }
      needed = std::move(halves_needed);
    }
  }

  /// Removes the first group without which the run still fails, and returns its index.
  std::optional<std::size_t> remove_first_of(std::span<const FaultGroup> groups) {
    groups = groups.first(std::min(groups.size(), runs_left_));
    std::vector<Scenario> smaller;
    for (const FaultGroup group : groups) {
      Scenario& scenario = smaller.emplace_back(fault_free_);
      const std::vector<bool> is_out = removed_with(group);
      for (std::size_t index = 0; index < faults_.size(); ++index) {
        if (!is_out[index]) scenario.faults.push_back(faults_[index]);
      }
    }

    const std::optional<std::size_t> taken = take_(std::move(smaller));
    runs_left_ -= taken ? *taken + 1 : groups.size();
    if (taken) is_removed_ = removed_with(groups[*taken]);
    return taken;
  }

  std::vector<bool> removed_with(FaultGroup group) const {
    std::vector<bool> is_out = is_removed_;
    for (const FaultIndices& unit : group) {
      for (const std::size_t index : unit) {
        ENSURE(index < is_out.size());
        is_out[index] = true;
      }
    }
    return is_out;
  }

  const std::vector<FaultSpec> faults_;
  const Scenario fault_free_;
  const TakeFirstFailing& take_;

  std::vector<bool> is_removed_;
  std::size_t runs_left_ = coarse_runs_max;
};

}  // namespace

void remove_faults_coarsely(Scenario scenario, const std::vector<std::size_t>& unfired,
                            const TakeFirstFailing& take) {
  CoarsePasses(std::move(scenario), take).run(unfired);
}

}  // namespace faultline::harness
