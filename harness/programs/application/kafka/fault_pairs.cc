#include "harness/programs/application/kafka/fault_pairs.h"

#include <algorithm>

#include "base/random.h"
#include "harness/programs/application/kafka/request_probes.h"
#include "harness/programs/application/kafka/wire_log.h"
#include "harness/programs/application/plan/occurrences.h"
#include "harness/programs/application/records/applications.h"
#include "harness/programs/application/records/channel.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;

// Commits within this time after the first fault are skipped, because they may not yet cover the
// delayed records.
constexpr Duration commit_delay = 500ms;
constexpr Duration holding_time = 20s;
// This time is longer than the usual timeouts of flush(), after which some programs commit anyway.
constexpr Duration long_holding_time = 130s;
// The second fault must not be triggered by the same probe hit as the first fault.
constexpr Duration recovery_delay = 20us;
constexpr Duration recovery_margin = 15s;

/// Returns the requests that a program sends to recover after a fault of kind `category` has hit
/// the request `hit`.
std::vector<ApiKey> recovery_requests(FaultCategory category, ApiKey hit) {
  using enum ApiKey;
  if (category == FaultCategory::kill)
    return {offset_fetch,     join_group,      sync_group, consumer_group_heartbeat,
            init_producer_id, find_coordinator};
  if (category == FaultCategory::sigterm) return {leave_group, join_group, offset_fetch};
  if (hit == fetch) return {offset_for_leader_epoch, metadata, fetch};
  return {hit, hit == produce ? metadata : find_coordinator, init_producer_id};
}

class PairPlanner {
 public:
  PairPlanner(const FaultSetting& setting, std::span<const Moment> moments,
              std::span<const FaultCategory> categories)
      : setting_(setting),
        baseline_(setting.baseline),
        moments_(moments),
        categories_(categories) {}

  FaultPairs make() && {
    add_held_back();
    add_long_holds();
    add_absent_servers();
    const auto held_back = std::ssize(pairs_.further);
    for (const FaultCategory category : {FaultCategory::kill, FaultCategory::sigterm,
                                         FaultCategory::move, FaultCategory::lost_response})
      add_recoveries(category);

    // A short search should still try some pairs of each sort.
    RandomStream random = RandomSource(baseline_seed).stream("pairs");
    for (std::int64_t last = std::ssize(pairs_.further) - 1; last > held_back / 2; --last)
      std::iter_swap(pairs_.further.begin() + last,
                     pairs_.further.begin() + random.between(held_back / 2, last));
    return std::move(pairs_);
  }

 private:
  /// Returns the first form of the fault kind `category`, or nullopt if that kind is not selected
  /// or has no form at `moment`.
  std::optional<FaultSpec> fault_at(FaultCategory category, const Moment& moment,
                                    Duration armed) const {
    const std::vector<FaultForm> forms = forms_of(category, moment, setting_);
    if (forms.empty() || std::ranges::count(categories_, category) == 0) return std::nullopt;
    FaultSpec fault = forms.front().front();
    fault.at = {armed, armed};
    return fault;
  }

  const Moment* find_moment(ApiKey api, bool is_after) const {
    const auto found = std::ranges::find_if(moments_, [&](const Moment& one) {
      return one.request == probes_of(api) && one.is_after == is_after;
    });
    return found == moments_.end() ? nullptr : &*found;
  }

  // Adds pairs whose first fault holds back the program's output, and whose second fault ends the
  // program.
  void add_held_back() {
    for (const FaultCategory holder :
         {FaultCategory::cut_off, FaultCategory::outage, FaultCategory::late_response,
          FaultCategory::metadata, FaultCategory::disk_full, FaultCategory::network}) {
      const Moment* send = find_moment(ApiKey::produce, holder == FaultCategory::late_response);
      if (send == nullptr) continue;
      const InjectionTime time = time_of(Occurrence::busiest, *send, baseline_);
      std::optional<FaultSpec> first = fault_at(holder, *send, time.armed);
      if (!first) continue;
      if (first->lasts) first->lasts = {{holding_time, holding_time}};

      for (const FaultCategory ender : {FaultCategory::kill, FaultCategory::sigterm})
        add_ends(*first, ender, *send, time);
    }
  }

  /// Adds pairs that hold back output for a long time, and kill the program after its next commit.
  /// Only one partition of each output loses its leader, so the program can continue with the
  /// others.
  void add_long_holds() {
    const Moment* send = find_moment(ApiKey::produce, false);
    const Moment* commit = find_moment(ApiKey::offset_commit, true);
    if (send == nullptr || commit == nullptr) return;

    const InjectionTime time = time_of(Occurrence::busiest, *send, baseline_);
    std::optional<FaultSpec> hold = fault_at(FaultCategory::metadata, *send, time.armed);
    const std::optional<FaultSpec> kill =
        fault_at(FaultCategory::kill, *commit, time.reached + commit_delay);
    if (!hold || !kill) return;

    hold->lasts = {{long_holding_time, long_holding_time}};
    for (const std::string& topic : setting_.program.writes) {
      hold->topic = topic;
      if (is_topic(topic))
        pairs_.required.push_back({FaultCategory::pairs, {*hold, *kill}, holding_time});
    }
  }

  /// Adds pairs that take a database or mock server down, and kill the program after its next
  /// commit. A program that commits on a timer may do so while it is still retrying the write.
  void add_absent_servers() {
    const Moment* commit = find_moment(ApiKey::offset_commit, true);
    std::set<std::string> servers{""};
    for (const Moment& write : moments_) {
      if (commit == nullptr || write.is_after || write.request->purpose != Purpose::write ||
          !servers.insert(write.server).second)
        continue;

      const InjectionTime time = time_of(Occurrence::busiest, write, baseline_);
      std::optional<FaultSpec> away = fault_at(FaultCategory::server_down, write, time.armed);
      const std::optional<FaultSpec> kill =
          fault_at(FaultCategory::kill, *commit, time.reached + commit_delay);
      if (!away || !kill) continue;

      away->restart_after = {{holding_time, holding_time}};
      pairs_.required.push_back({FaultCategory::pairs, {*away, *kill}, holding_time});
    }
  }

  // Pairs `first` with the fault `ender`, which ends the program either after its next commit or
  // after a delay.
  void add_ends(const FaultSpec& first, FaultCategory ender, const Moment& send,
                const InjectionTime& time) {
    std::vector<std::optional<FaultSpec>> seconds;
    if (const Moment* commit = find_moment(ApiKey::offset_commit, true))
      seconds.push_back(fault_at(ender, *commit, time.reached + commit_delay));
    seconds.push_back(fault_at(ender, send, time.armed));
    if (seconds.back()) seconds.back()->delay = {{holding_time / 4, holding_time / 4}};

    for (const std::optional<FaultSpec>& second : seconds) {
      if (!second) continue;
      const bool is_required = pairs_.required.empty() && ender == FaultCategory::kill;
      (is_required ? pairs_.required : pairs_.further)
          .push_back({FaultCategory::pairs, {first, *second}, holding_time});
    }
  }

  void add_recoveries(FaultCategory category) {
    const bool restarts = category == FaultCategory::kill || category == FaultCategory::sigterm;
    for (const Moment& moment : moments_) {
      if (!moment.server.empty()) continue;
      const ApiKey hit = probes_named(moment.probe().name)->api;

      // A restart is the same at every moment, so one moment is enough. An `FaultCategory::move`
      // fault should come before a request, so that the request reaches the affected broker.
      const bool has_before = find_moment(hit, false) != nullptr;
      if (restarts && &moment != &*std::ranges::find(moments_, "", &Moment::server)) continue;
      if (category == FaultCategory::move && moment.is_after && has_before) continue;

      const InjectionTime time = time_of(Occurrence::busiest, moment, baseline_);
      const std::optional<FaultSpec> first = fault_at(category, moment, time.armed);
      if (!first) continue;
      const Duration slack = time.reached - time.armed + recovery_margin +
                             (restarts ? baseline_.client.timeouts.session_or_default() : 0s);
      for (const ApiKey api : recovery_requests(category, hit))
        add_second_faults(*first, api, time.reached + recovery_delay, slack);
    }
  }

  // Pairs `first` with each fault that can hit the recovery request `api`.
  void add_second_faults(const FaultSpec& first, ApiKey api, Duration armed, Duration slack) {
    // These requests may be missing from the baseline, where the program has no reason to leave its
    // group or to check its position after an election.
    const bool is_member = wire_of(baseline_).traits.contains(ApiKey::join_group);
    const bool may_come = wire_of(baseline_).traits.contains(api) ||
                          api == ApiKey::offset_for_leader_epoch ||
                          (api == ApiKey::leave_group && is_member);
    if (!may_come) return;

    for (const FaultCategory category :
         {FaultCategory::move, FaultCategory::kill, FaultCategory::lost_response,
          FaultCategory::late_response, FaultCategory::error_response}) {
      std::optional<FaultSpec> second =
          fault_at(category, {probes_of(api), category != FaultCategory::move}, armed);
      if (!second) second = fault_at(category, {probes_of(api), false}, armed);
      if (second) pairs_.further.push_back({FaultCategory::pairs, {first, *second}, slack});
    }

    // Use a crash, because a broker that shuts down cleanly still responds to the request in
    // flight.
    std::optional<FaultSpec> crash =
        fault_at(FaultCategory::broker_down, {probes_of(api), false}, armed);
    if (!crash) return;
    crash->restart_after = {{holding_time, holding_time}};
    pairs_.further.push_back({FaultCategory::pairs, {first, *crash}, slack});
  }

  const FaultSetting& setting_;
  const AppTrace& baseline_;
  const std::span<const Moment> moments_;
  const std::span<const FaultCategory> categories_;
  FaultPairs pairs_;
};

}  // namespace

FaultPairs plan_pairs(const FaultSetting& setting, std::span<const Moment> moments,
                      std::span<const FaultCategory> categories) {
  return PairPlanner(setting, moments, categories).make();
}

}  // namespace faultline::harness
