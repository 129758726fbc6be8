#include "reports/html/plots.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "base/sort.h"

namespace faultline::reports {
namespace {

constexpr std::int64_t plot_steps = 150;
// These limits apply when a step is divided into parts.
constexpr std::int64_t max_parts = 20;
constexpr Duration shortest_part = 200ms;

// A rate has at most this many steps if they are shorter than a second, and else ten times as many.
constexpr std::int64_t short_rate_steps_max = 300;

double in_ms(Duration time) { return std::chrono::duration<double, std::milli>(time).count(); }

/// Divides a diagram's time span into the buckets ("steps") of a plot. Steps near the `detailed`
/// instants are subdivided.
class Steps {
 public:
  Steps(const Diagram& diagram, std::span<const Time> detailed) {
    const Duration width = (diagram.end - diagram.begin) / plot_steps + 1ns;
    for (std::int64_t i = 0; i < plot_steps; ++i) {
      const Time begin = diagram.begin + width * i;
      // The effects of a fault follow it, so the step after an instant is divided too.
      const bool is_detailed = distance_to(detailed, begin - width, begin + width) == Duration{};
      const std::int64_t parts =
          is_detailed ? std::clamp<std::int64_t>(width / shortest_part, 1, max_parts) : 1;
      for (std::int64_t part = 0; part < parts; ++part)
        edges_.push_back(begin + width / parts * part);
    }
    edges_.push_back(diagram.begin + width * plot_steps);
  }

  std::size_t of(Time at) const {
    return static_cast<std::size_t>(std::upper_bound(edges_.begin() + 1, edges_.end() - 1, at) -
                                    edges_.begin() - 1);
  }
  Time end(std::size_t step) const { return edges_[step + 1]; }
  Plot filled(Plot plot, double value) const {
    for (std::size_t i = 0; i + 1 < edges_.size(); ++i)
      plot.rows.push_back({edges_[i], std::vector(plot.series.size(), value)});
    return plot;
  }

 private:
  // The step boundaries, in ascending order. There is one more boundary than there are steps.
  std::vector<Time> edges_;
};

/// A plot of events a second. All its steps have one width, because a single large poll would be a
/// higher peak in a narrower step. Up to 50 minutes no step is wider than a second, so that no
/// operation is drawn smaller than it was.
class Rates {
 public:
  Rates(const Diagram& diagram, Plot empty) : plot_(std::move(empty)) {
    while ((diagram.end - diagram.begin) / width_ > short_rate_steps_max * (width_ < 1s ? 1 : 10))
      width_ *= 10;
    const Duration begin = diagram.begin.time_since_epoch();
    begin_ = Time(begin - (begin % width_ + width_) % width_);
    for (std::int64_t step = 0; step <= (diagram.end - begin_) / width_; ++step)
      plot_.rows.push_back({begin_ + width_ * step, std::vector(plot_.series.size(), 0.0)});
    plot_.unit += " a second";
    if (width_ < 1s) plot_.unit += fmt::format(", in steps of {} ms", width_ / 1ms);
    if (width_ > 1s) plot_.unit += fmt::format(", in steps of {} s", width_ / 1s);
  }

  void add(std::size_t series, Time at, double count) {
    const std::int64_t step = (at - begin_) / width_;
    if (at >= begin_ && step < std::ssize(plot_.rows))
      plot_.rows[static_cast<std::size_t>(step)].values[series] += count * 1000.0 / in_ms(width_);
  }
  Plot take() && { return std::move(plot_); }

 private:
  Plot plot_;
  Duration width_ = 1ms;
  Time begin_{};
};

Plot throughput(const Diagram& diagram) {
  std::vector<std::string> series{"written", "read"};
  if (std::ranges::any_of(diagram.operations, &Operation::unanswered))
    series.emplace_back("sent with acks=0");
  Rates rates(diagram, {"Throughput", diagram.counted, std::move(series)});
  for (const Operation& operation : diagram.operations) {
    if (operation.outcome != checkers::Outcome::ok || operation.final_read) continue;
    std::size_t column = operation.writes ? 0 : 1;
    if (operation.unanswered) column = 2;
    rates.add(column, operation.end, operation.records);
  }
  return std::move(rates).take();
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
    sort_range(all);
    plot.rows[step].values = {in_ms(all[all.size() / 2]), in_ms(all.back())};
  }
  return plot;
}

// Records the longest wait in each step. A wait lasts from the start of a write to the next
// acknowledgement of any write to the same subject.
void add_waits(Plot& plot, const Steps& steps, const std::vector<const Operation*>& writes) {
  std::vector<Time> ends;
  Time last = Time::min();
  for (const Operation* write : writes) {
    if (write->outcome == checkers::Outcome::ok) ends.push_back(write->end);
    last = std::max(last, write->end);
  }
  ends.push_back(last);
  sort_range(ends);

  for (const Operation* write : writes) {
    const Time until = *std::ranges::lower_bound(ends, std::min(write->begin, last));
    for (std::size_t step = steps.of(write->begin); step <= steps.of(until); ++step) {
      Plot::Row& row = plot.rows[step];
      row.values[0] =
          std::max(row.values[0], in_ms(std::min(until, steps.end(step)) - write->begin));
    }
  }
}

Plot unavailability(const Diagram& diagram, const Steps& steps) {
  Plot plot = steps.filled(
      {"Unavailability", "ms that writers have gone without an acknowledgement", {"longest wait"}},
      0);
  std::map<std::string_view, std::vector<const Operation*>> writes;
  for (const Operation& operation : diagram.operations) {
    if (!operation.writes || operation.unanswered) continue;
    if (operation.subjects.empty()) writes[{}].push_back(&operation);
    for (const std::string& subject : operation.subjects) writes[subject].push_back(&operation);
  }
  for (const auto& [subject, all] : writes) add_waits(plot, steps, all);
  return plot;
}

Plot traffic(const Diagram& diagram) {
  Rates rates(diagram, {"Traffic", "messages", {"sent", "arrived"}});
  for (const Message& message : diagram.messages) {
    rates.add(0, message.sent, 1);
    if (message.arrived) rates.add(1, *message.arrived, 1);
  }
  return std::move(rates).take();
}

// Plots the gap between the high watermark and the last stable offset. Each step shows its maximum,
// so that a short transaction is not missed.
Plot unstable_records(const TransactionTimeline& timeline, const Steps& steps) {
  Plot plot = steps.filled(
      {"Last stable offset of " + timeline.partition,
       "offsets behind the high watermark, which read_committed consumers have to wait for",
       {"held back"}},
      0);
  for (std::size_t i = 0; i < timeline.leader.size(); ++i) {
    const LeaderOffsets& offsets = timeline.leader[i];
    const std::size_t last =
        steps.of(i + 1 < timeline.leader.size() ? timeline.leader[i + 1].at : Time::max());
    for (std::size_t step = steps.of(offsets.at); step <= last; ++step) {
      double& value = plot.rows[step].values[0];
      value = std::max(value, static_cast<double>(offsets.watermark - offsets.last_stable));
    }
  }
  return plot;
}

}  // namespace

std::vector<Plot> client_plots(const Diagram& diagram, std::span<const Time> detailed) {
  if (!diagram.has_clock) return {};
  const Steps steps(diagram, detailed);
  std::vector<Plot> plots;
  if (!diagram.transactions.partition.empty())
    plots.push_back(unstable_records(diagram.transactions, steps));

  if (diagram.operations.empty()) {
    if (!diagram.messages.empty() && diagram.message_reach == Duration::max())
      plots.push_back(traffic(diagram));
    return plots;
  }
  plots.push_back(throughput(diagram));
  if (diagram.plots_waits)
    plots.insert(plots.end(), {latency(diagram, steps), unavailability(diagram, steps)});
  return plots;
}

}  // namespace faultline::reports
