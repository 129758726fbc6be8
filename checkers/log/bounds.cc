#include "checkers/log/bounds.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>

namespace faultline::checkers {
namespace {

constexpr Duration lag_interval = 100ms;

/// The times at which one record was sent, acknowledged and read.
struct Journey {
  Subject partition;
  Time sent;
  Time responded;
  bool acknowledged;
  Time read = no_deadline;  // The time of the first read.
};

// The result is keyed by record value. A send with acks=0 or acks=1 is indefinite in the history,
// and has no error if it succeeded. Transactions count only when they commit, because many are
// aborted on purpose.
std::map<std::int64_t, Journey> journeys_in(const LogHistory& history, const MeasureBound& bound) {
  std::map<std::int64_t, Journey> journeys;
  for (const LogOperation& operation : history.operations) {
    const bool ok = operation.outcome == Outcome::ok;
    if (operation.completion_index == no_event || (operation.kind == OperationKind::txn && !ok))
      continue;
    const bool acknowledged =
        ok || (operation.outcome == Outcome::indefinite && operation.error == 0);
    for (auto [i, end] = history.sent_range(operation); i < end; ++i) {
      const PartitionIndex partition = history.records[i].partition;
      if (std::ranges::count(bound.partitions, partition) > 0)
        journeys.insert(
            {history.records[i].value,
             {history.subject(partition), operation.invoked, operation.completed, acknowledged}});
    }
  }

  for (const LogOperation& operation : history.operations) {
    if (operation.outcome != Outcome::ok || operation.final_read ||
        std::ranges::count(bound.observers, operation.process) > 0)
      continue;
    for (auto [i, end] = history.polled_range(operation); i < end; ++i) {
      const auto journey = journeys.find(history.records[i].value);
      if (journey != journeys.end())
        journey->second.read = std::min(journey->second.read, operation.completed);
    }
  }
  return journeys;
}

using Journeys = std::map<std::int64_t, Journey>;

std::vector<MeasureSample> latency_samples(const Journeys& journeys, const MeasureBound& bound,
                                           bool to_consumer) {
  std::vector<MeasureSample> samples;
  for (const auto& [value, journey] : journeys) {
    if (journey.sent < bound.from || journey.sent >= bound.until) continue;
    if (to_consumer && !journey.acknowledged) continue;
    const Time read = journey.read == no_deadline ? bound.workload_end : journey.read;
    const Time end = to_consumer ? read : journey.responded;
    samples.push_back({journey.sent, end,
                       journey.acknowledged ? (end - journey.sent).count() : MeasureSample::endless,
                       journey.partition});
  }
  return samples;
}

std::vector<MeasureSample> throughput_samples(const Journeys& journeys, const MeasureBound& bound) {
  std::vector<MeasureSample> seconds;
  for (Time at = bound.from; at + 1s <= bound.until; at += 1s) seconds.push_back({at, at + 1s});
  for (const auto& [value, journey] : journeys) {
    const auto second = static_cast<std::size_t>((journey.responded - bound.from) / 1s);
    if (journey.acknowledged && journey.responded >= bound.from && second < seconds.size())
      ++seconds[second].value;
  }
  return seconds;
}

std::vector<MeasureSample> lag_samples(const Journeys& journeys, const MeasureBound& bound) {
  std::map<Subject, std::map<Time, std::int64_t>> changes;
  for (const auto& [value, journey] : journeys) {
    if (!journey.acknowledged || journey.responded > bound.until) continue;
    ++changes[journey.partition][journey.responded];
    --changes[journey.partition][std::max(journey.read, journey.responded)];
  }

  std::vector<MeasureSample> samples;
  for (const auto& [partition, steps] : changes) {
    std::int64_t lag = 0;
    auto step = steps.begin();
    for (Time at = bound.from; at <= bound.until; at += lag_interval) {
      for (; step != steps.end() && step->first <= at; ++step) lag += step->second;
      samples.push_back({at, at, lag, partition});
    }
  }
  return samples;
}

std::string measure_text(Measure measure, std::int64_t value) {
  if (!measures_time(measure)) return std::to_string(value);
  const Duration time(value);
  if (time % 1s == Duration{}) return fmt::format("{}s", time / 1s);
  if (time < 10ms && time % 1ms != Duration{})
    return fmt::format("{}us", std::chrono::ceil<std::chrono::microseconds>(time).count());
  return fmt::format("{}ms", std::chrono::ceil<std::chrono::milliseconds>(time).count());
}

std::string sample_text(Measure measure, std::int64_t value) {
  if (value == MeasureSample::endless) return "a send that failed";
  if (measures_time(measure)) return measure_text(measure, value);
  return fmt::format("{} records{}", value, measure == Measure::throughput ? " in a second" : "");
}

}  // namespace

std::int64_t MeasureBound::excess(std::int64_t value) const {
  return least == 0 ? value - most : std::max(value - most, least - value);
}

std::optional<Finding> check_samples(const MeasureBound& bound,
                                     const std::vector<MeasureSample>& samples) {
  if (samples.empty()) {
    return Finding{.anomaly = std::string(anomaly::vacuous),
                   .sentence = bound.label + " had nothing to measure",
                   .seen = Sighting{bound.from, bound.until}};
  }

  const auto excess = [&](const MeasureSample& sample) { return bound.excess(sample.value); };
  const auto beyond = static_cast<std::size_t>(
      std::ranges::count_if(samples, [&](const auto& sample) { return excess(sample) > 0; }));
  if ((samples.size() - beyond) * bound.share.denominator >= samples.size() * bound.share.numerator)
    return std::nullopt;

  const MeasureSample& worst = *std::ranges::max_element(samples, {}, excess);
  const std::string limit = worst.value > bound.most
                                ? "above " + measure_text(bound.measure, bound.most)
                                : "below " + measure_text(bound.measure, bound.least);
  return Finding{
      .anomaly = std::string(anomaly::property_broken),
      .subject = worst.partition,
      .sentence = say("{} was {} in {} of {} samples, and the worst was {}", bound.label, limit,
                      beyond, samples.size(), sample_text(bound.measure, worst.value)),
      .seen = Sighting{worst.from, worst.until},
      .variant = bound.label + " " + limit};
}

std::vector<MeasureSample> client_samples(const MeasureBound& bound, const LogHistory& history) {
  switch (bound.measure) {
    case Measure::produce_latency:
      return latency_samples(journeys_in(history, bound), bound, false);
    case Measure::end_to_end_latency:
      return latency_samples(journeys_in(history, bound), bound, true);
    case Measure::throughput: return throughput_samples(journeys_in(history, bound), bound);
    case Measure::consumer_lag: return lag_samples(journeys_in(history, bound), bound);
    default: return {};
  }
}

}  // namespace faultline::checkers
