#include "reports/page/plots.h"

#include <algorithm>
#include <limits>
#include <map>

namespace faultline::reports {
namespace {

constexpr std::int64_t plot_steps = 150;

double in_ms(Duration time) { return std::chrono::duration<double, std::milli>(time).count(); }

struct Steps {
  Time begin;
  Duration width;

  std::size_t of(Time at) const {
    return static_cast<std::size_t>(std::clamp<std::int64_t>((at - begin) / width, 0, plot_steps - 1));
  }
  Plot filled(Plot plot, double value) const {
    for (std::int64_t i = 0; i < plot_steps; ++i)
      plot.rows.push_back({begin + width * i, std::vector(plot.series.size(), value)});
    return plot;
  }
};

Plot throughput(const Diagram& diagram, const Steps& steps) {
  std::vector<std::string> series{"written", "read"};
  if (std::ranges::any_of(diagram.operations, &Operation::unanswered)) series.emplace_back("sent with acks=0");
  Plot plot = steps.filled({"Throughput", "records a second", std::move(series)}, 0);
  for (const Operation& operation : diagram.operations) {
    if (operation.outcome != checkers::Outcome::ok || operation.final_read) continue;
    const std::size_t column = operation.unanswered ? 2 : operation.writes ? 0 : 1;
    plot.rows[steps.of(operation.end)].values[column] += operation.records * 1000.0 / in_ms(steps.width);
  }
  return plot;
}

Plot latency(const Diagram& diagram, const Steps& steps) {
  Plot plot = steps.filled({"Latency", "ms until a write is acknowledged", {"median", "slowest"}},
                           std::numeric_limits<double>::quiet_NaN());
  std::map<std::size_t, std::vector<Duration>> times;
  for (const Operation& operation : diagram.operations) {
    if (operation.writes && !operation.unanswered && operation.outcome == checkers::Outcome::ok)
      times[steps.of(operation.end)].push_back(operation.end - operation.begin);
  }
  for (auto& [step, all] : times) {
    std::ranges::sort(all);
    plot.rows[step].values = {in_ms(all[all.size() / 2]), in_ms(all.back())};
  }
  return plot;
}

// A wait begins with a write and ends with the next acknowledgement of any write to the same subject.
void add_waits(Plot& plot, const Steps& steps, const std::vector<const Operation*>& writes) {
  std::vector<Time> ends;
  Time last = steps.begin;
  for (const Operation* write : writes) {
    if (write->outcome == checkers::Outcome::ok) ends.push_back(write->end);
    last = std::max(last, write->end);
  }
  ends.push_back(last);
  std::ranges::sort(ends);
  for (const Operation* write : writes) {
    const Time until = *std::ranges::lower_bound(ends, std::min(write->begin, last));
    for (std::size_t step = steps.of(write->begin); step <= steps.of(until); ++step) {
      Plot::Row& row = plot.rows[step];
      row.values[0] = std::max(row.values[0], in_ms(std::min(until, after(row.at, steps.width)) - write->begin));
    }
  }
}

Plot unavailability(const Diagram& diagram, const Steps& steps) {
  Plot plot = steps.filled({"Unavailability", "ms that writers have gone without an acknowledgement", {"longest wait"}}, 0);
  std::map<std::string_view, std::vector<const Operation*>> writes;
  for (const Operation& operation : diagram.operations) {
    if (!operation.writes || operation.unanswered) continue;
    if (operation.subjects.empty()) writes[{}].push_back(&operation);
    for (const std::string& subject : operation.subjects) writes[subject].push_back(&operation);
  }
  for (const auto& [subject, all] : writes) add_waits(plot, steps, all);
  return plot;
}

Plot traffic(const Diagram& diagram, const Steps& steps) {
  Plot plot = steps.filled({"Traffic", "messages a second", {"sent", "arrived"}}, 0);
  const double each = 1000.0 / in_ms(steps.width);
  for (const Message& message : diagram.messages) {
    plot.rows[steps.of(message.sent)].values[0] += each;
    if (message.arrived) plot.rows[steps.of(*message.arrived)].values[1] += each;
  }
  return plot;
}

}  // namespace

std::vector<Plot> client_plots(const Diagram& diagram) {
  if (!diagram.has_clock) return {};
  const Steps steps{diagram.begin, (diagram.end - diagram.begin) / plot_steps + 1ns};
  if (!diagram.operations.empty()) return {throughput(diagram, steps), latency(diagram, steps), unavailability(diagram, steps)};
  if (!diagram.messages.empty() && diagram.message_reach == Duration::max()) return {traffic(diagram, steps)};
  return {};
}

}  // namespace faultline::reports
