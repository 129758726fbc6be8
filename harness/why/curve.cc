#include "harness/why/curve.h"

#include <algorithm>
#include <map>

namespace faultline::harness {
namespace {

constexpr int even_steps = 8;
constexpr int most_halvings = 12;
constexpr Duration finest_step = 1ms;
constexpr std::int64_t least_rise_percent = 25;

std::int64_t percent_failed(reports::Odds odds) {
  return std::int64_t{100} * odds.failed / odds.runs;
}

class Curve {
 public:
  Curve(const CurvePlan& plan, const RunBranches& run) : plan_(plan), run_(run) {}

  void add(Duration at) { points_[at].at = at; }

  /// Runs branches until each instant has `count` branches of each kind.
  void fill(std::uint32_t count) {
    std::vector<harness::Branch> branches;
    for (const auto& [at, point] : points_) {
      for (std::uint32_t i = point.fault_free.runs; i < count; ++i)
        branches.push_back({at, i + 1, true});
      for (std::uint32_t i = point.as_planned.runs; i < count && at <= plan_.faults_until; ++i)
        branches.push_back({at, i + 1, false});
    }

    const std::vector<std::optional<bool>> failed = run_(branches);
    for (std::size_t i = 0; i < branches.size(); ++i) {
      if (!failed[i]) continue;
      reports::Outlook& point = points_[branches[i].at];
      reports::Odds& odds = branches[i].fault_free ? point.fault_free : point.as_planned;
      ++odds.runs;
      if (*failed[i]) ++odds.failed;
      if (point.at > plan_.faults_until) point.as_planned = point.fault_free;
    }
  }

  std::vector<reports::Outlook> measured() const {
    std::vector<reports::Outlook> curve;
    for (const auto& [at, point] : points_) {
      if (point.fault_free.runs > 0 && point.as_planned.runs > 0) curve.push_back(point);
    }
    return curve;
  }

 private:
  const CurvePlan& plan_;
  const RunBranches& run_;
  std::map<Duration, reports::Outlook> points_;
};

}  // namespace

std::vector<reports::Outlook> measure_curve(const CurvePlan& plan, const RunBranches& run) {
  Curve curve(plan, run);
  for (int i = 0; i <= even_steps; ++i)
    curve.add(std::chrono::ceil<std::chrono::milliseconds>(plan.end * i / even_steps));
  for (const Duration injection : plan.injection_times) {
    curve.add(injection);  // A branch starts before a fault at the same instant.
    curve.add(injection + finest_step);
  }

  // Start with few branches per instant, so that the whole curve is covered even if time runs out.
  for (std::uint32_t count = 1; count < plan.branches; count *= 4) curve.fill(count);
  curve.fill(plan.branches);

  for (int i = 0; i < most_halvings; ++i) {
    const std::optional<reports::Decision> step = decision_in(curve.measured());
    if (!step || step->until - step->from < 2 * finest_step) break;
    curve.add(std::chrono::round<std::chrono::milliseconds>((step->from + step->until) / 2));
    curve.fill(plan.branches);
  }
  return curve.measured();
}

std::optional<reports::Decision> decision_in(const std::vector<reports::Outlook>& curve) {
  std::optional<reports::Decision> decision;
  std::int64_t steepest = least_rise_percent;
  for (std::size_t i = 1; i < curve.size(); ++i) {
    const std::int64_t rise =
        percent_failed(curve[i].fault_free) - percent_failed(curve[i - 1].fault_free);
    if (rise < steepest) continue;
    steepest = rise;
    decision = {curve[i - 1].at, curve[i].at};
  }
  return decision;
}

}  // namespace faultline::harness
