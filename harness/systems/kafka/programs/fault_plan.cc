#include "harness/systems/kafka/programs/fault_plan.h"

#include <algorithm>
#include <optional>

#include "harness/faults/topology.h"
#include "harness/systems/kafka/programs/programs.h"
#include "harness/systems/kafka/programs/request_probes.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

enum class Aim : std::uint8_t { kill, lost_response, cut_off, sigterm, error_response, move, late_response, pause, outage };

// In the order of Aim: those that cost little and find most come first.
constexpr AimedKind all_aimed_kinds[] = {
    {"kill", "the program is killed"},
    {"lost-response", "a connection breaks before a response"},
    {"cut-off", "a leader or coordinator is cut off"},
    {"sigterm", "the program gets SIGTERM"},
    {"error-response", "a response has a retriable error"},
    {"move", "a leader or coordinator moves"},
    {"late-response", "a response comes after the timeouts"},
    {"pause", "the program is paused beyond its session"},
    {"outage", "brokers are away beyond the timeouts"},
};

// Each outlasts the longest default of the common clients: socket.timeout.ms, the session of KIP-848, and message.timeout.ms.
constexpr Duration late_by = 65s;
constexpr Duration default_session = 45s;
constexpr Duration outage_time = 320s;
// Each outlasts an election of the controller and the session of a broker.
constexpr Duration cut_off_time = 8s;
constexpr Duration kafka_cut_off_time = 20s;

constexpr std::int64_t random_faults_per_run = 6;  // of which the swarm switches off half

struct Moment {
  const RequestProbes* request;
  bool is_after;

  const Probe& probe() const { return is_after ? request->after : request->before; }
};

// Nothing if the kind makes no sense at that moment.
std::optional<FaultSpec> aimed_fault(Aim aim, const Moment& moment, const Scenario& calm, const Observation& oracle) {
  const auto exactly = [](Duration time) { return Range<Duration>{time, time}; };
  FaultSpec fault;
  fault.when = moment.probe().name;
  fault.node = aim == Aim::cut_off || aim == Aim::move ? subject : actor;
  const bool needs_response = aim == Aim::lost_response || aim == Aim::late_response || aim == Aim::error_response;
  if (needs_response && !moment.is_after) return std::nullopt;
  if (aim == Aim::error_response && !has_retriable_error(moment.request->api)) return std::nullopt;
  switch (aim) {
    case Aim::kill: fault.kind = FaultKind::kill; break;
    case Aim::sigterm:
    case Aim::move: fault.kind = FaultKind::stop; break;
    case Aim::lost_response: fault.kind = FaultKind::lost_response; break;
    case Aim::error_response: fault.kind = FaultKind::error_response; break;
    case Aim::late_response:
      fault.kind = FaultKind::late_response;
      fault.latency = exactly(late_by);
      break;
    case Aim::pause:
      fault.kind = FaultKind::pause;
      fault.lasts = exactly((oracle.wire.session_timeout > Duration{} ? oracle.wire.session_timeout : default_session) + 5s);
      break;
    case Aim::cut_off:
      fault.kind = FaultKind::partition;
      fault.peer = "all brokers";
      fault.lasts = exactly(is_like_kafka(calm) ? kafka_cut_off_time : cut_off_time);
      break;
    case Aim::outage:
      // Before a request, only its broker is away, and the program stays in its group if another broker coordinates that.
      fault.kind = FaultKind::partition;
      if (!moment.is_after) fault.node = subject;
      fault.peer = moment.is_after ? "all brokers" : "all programs";
      fault.lasts = exactly(outage_time);
      break;
  }
  if (info_of(fault.kind).restart_after) fault.restart_after = exactly(1s);
  return fault;
}

class Planner {
 public:
  Planner(const Scenario& calm, const Observation& oracle, std::span<const AimedKind* const> kinds)
      : calm_(calm), oracle_(oracle), kinds_(kinds) {
    for (const RequestProbes& request : request_probes()) {
      for (const bool is_after : {true, false}) {
        const Moment moment{&request, is_after};
        const bool moves_data = request.moves_data && (is_after || request.api != protocol::ApiKey::fetch);
        if (oracle.moments.contains(&moment.probe())) (moves_data ? of_data_ : others_).push_back(moment);
      }
    }
  }

  FaultPlan make() && {
    add_round(of_data_, {1, 2});
    plan_.essential = plan_.aimed.size();
    add_round(of_data_, {0, 1});
    add_round(of_data_, {1, 1});
    add_round(others_, {0, 1});
    add_round(others_, {1, 2});
    plan_random();
    return std::move(plan_);
  }

 private:
  static Aim aim_of(const AimedKind* kind) { return static_cast<Aim>(kind - all_aimed_kinds); }
  Duration busy_until() const { return std::max<Duration>(oracle_.last_output - oracle_.began, 1s); }

  // Aims at one occurrence of each moment. `place`: 0 is the first, and 1 the last one while the program had work.
  void add_round(const std::vector<Moment>& moments, Ratio place) {
    for (const AimedKind* kind : kinds_) {
      for (const Moment& moment : moments) {
        std::optional<FaultSpec> fault = aimed_fault(aim_of(kind), moment, calm_, oracle_);
        if (!fault) continue;
        const std::vector<Time>& times = oracle_.moments.at(&moment.probe());
        const auto busy =
            static_cast<std::size_t>(std::ranges::upper_bound(times, oracle_.began + busy_until() + 1s) - times.begin());
        const Duration reached =
            times[(std::max<std::size_t>(busy, 1) - 1) * place.numerator / place.denominator] - oracle_.began;
        const Duration at = std::max<Duration>(std::chrono::floor<std::chrono::microseconds>(reached) - 1us, Duration{});
        fault->at = {at, at};
        const auto is_same = [&](const AimedRun& run) { return run.scenario.faults.front() == *fault; };
        if (std::ranges::any_of(plan_.aimed, is_same)) continue;
        Scenario& scenario = plan_.aimed.emplace_back(AimedRun{kind, calm_}).scenario;
        scenario.duration = std::chrono::ceil<std::chrono::seconds>(at + (fault->lasts ? fault->lasts->low : 0s)) + 2s;
        scenario.faults = {*fault};
      }
    }
  }

  // The same kinds, several in one run, at random requests or times, and of any length. An outage is a short one here.
  void plan_random() {
    Scenario& scenario = plan_.random = calm_;
    scenario.swarm = {SwarmGroup::chaos};
    scenario.chaos.until = std::chrono::ceil<std::chrono::seconds>(busy_until());
    scenario.duration = *scenario.chaos.until + oracle_.wire.session_timeout + 10s;
    const auto add = [&](const AimedKind* kind, const Moment& moment, bool waits) {
      const std::optional<FaultSpec> fault = aimed_fault(aim_of(kind), moment, calm_, oracle_);
      if (!fault) return;
      FaultFamily family{*fault, fault->kind};
      if (family.lasts) family.lasts = {{100ms, std::min(family.lasts->high, scenario.duration)}};
      if (family.latency) family.latency->low = 100ms;
      family.restart_after.reset();
      if (!waits) {
        family.when.clear();
        family.node = family.node == actor ? "clients" : "brokers";
      }
      std::string name = std::string(kind->name) + (waits ? " " + family.when : "");
      std::ranges::replace(name, ' ', '-');
      scenario.chaos.families.emplace(name, family);
    };
    for (const AimedKind* kind : kinds_) {
      for (const Moment& moment : of_data_) add(kind, moment, true);
      add(kind, {&request_probes().front(), true}, false);
    }
    const Duration every = *scenario.chaos.until * std::ssize(scenario.chaos.families) / random_faults_per_run;
    for (auto& [name, family] : scenario.chaos.families) family.every = std::chrono::ceil<std::chrono::seconds>(every);
  }

  const Scenario& calm_;
  const Observation& oracle_;
  const std::span<const AimedKind* const> kinds_;
  std::vector<Moment> of_data_;
  std::vector<Moment> others_;
  FaultPlan plan_;
};

}  // namespace

std::span<const AimedKind> aimed_kinds() { return all_aimed_kinds; }

FaultPlan plan_faults(const Scenario& calm, const Observation& oracle, std::span<const AimedKind* const> kinds) {
  return Planner(calm, oracle, kinds).make();
}

}  // namespace faultline::harness
