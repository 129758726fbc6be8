#include "harness/systems/kafka/monitors/client_measures.h"

#include <algorithm>
#include <map>

namespace faultline::harness {
namespace {

constexpr Duration lag_interval = 100ms;

/// The times at which one record was sent, acknowledged and read.
struct Journey {
  checkers::Subject partition;
  Time sent;
  Time responded;
  bool acknowledged;
  Time read = no_deadline;  // The time of the first read.
};

// The result is keyed by record value. A send with acks=0 or acks=1 is indefinite in the history,
// and has no error if it succeeded. Transactions count only when they commit, because many are
// aborted on purpose.
std::map<std::int64_t, Journey> journeys_in(const checkers::LogHistory& history,
                                            const MeasuredSpan& span) {
  std::map<std::int64_t, Journey> journeys;
  for (const checkers::LogOperation& operation : history.operations) {
    const bool ok = operation.outcome == checkers::Outcome::ok;
    if (operation.completion_index == checkers::no_event ||
        (operation.kind == checkers::OperationKind::txn && !ok))
      continue;
    const bool acknowledged =
        ok || (operation.outcome == checkers::Outcome::indefinite && operation.error == 0);
    for (auto [i, end] = history.sent_range(operation); i < end; ++i) {
      const TopicPartition& partition = history.topic_partitions.at(history.records[i].partition);
      if (span.covers(partition.topic))
        journeys.insert({history.records[i].value,
                         {partition, operation.invoked, operation.completed, acknowledged}});
    }
  }

  for (const checkers::LogOperation& operation : history.operations) {
    if (operation.outcome != checkers::Outcome::ok || operation.final_read) continue;
    for (auto [i, end] = history.polled_range(operation); i < end; ++i) {
      const auto journey = journeys.find(history.records[i].value);
      if (journey != journeys.end())
        journey->second.read = std::min(journey->second.read, operation.completed);
    }
  }
  return journeys;
}

using Journeys = std::map<std::int64_t, Journey>;

std::vector<MeasureSample> latency_samples(const Journeys& journeys, const MeasuredSpan& span,
                                           bool to_consumer) {
  std::vector<MeasureSample> samples;
  for (const auto& [value, journey] : journeys) {
    if (journey.sent < span.from || journey.sent >= span.until) continue;
    if (to_consumer && !journey.acknowledged) continue;
    const Time read = journey.read == no_deadline ? span.workload_end : journey.read;
    const Time end = to_consumer ? read : journey.responded;
    samples.push_back({journey.sent, end,
                       journey.acknowledged ? (end - journey.sent).count() : MeasureSample::endless,
                       journey.partition});
  }
  return samples;
}

std::vector<MeasureSample> throughput_samples(const Journeys& journeys, const MeasuredSpan& span) {
  std::vector<MeasureSample> seconds;
  for (Time at = span.from; at + 1s <= span.until; at += 1s) seconds.push_back({at, at + 1s});
  for (const auto& [value, journey] : journeys) {
    const auto second = static_cast<std::size_t>((journey.responded - span.from) / 1s);
    if (journey.acknowledged && journey.responded >= span.from && second < seconds.size())
      ++seconds[second].value;
  }
  return seconds;
}

std::vector<MeasureSample> lag_samples(const Journeys& journeys, const MeasuredSpan& span) {
  std::map<checkers::Subject, std::map<Time, std::int64_t>> changes;
  for (const auto& [value, journey] : journeys) {
    if (!journey.acknowledged || journey.responded > span.until) continue;
    ++changes[journey.partition][journey.responded];
    --changes[journey.partition][std::max(journey.read, journey.responded)];
  }

  std::vector<MeasureSample> samples;
  for (const auto& [partition, steps] : changes) {
    std::int64_t lag = 0;
    auto step = steps.begin();
    for (Time at = span.from; at <= span.until; at += lag_interval) {
      for (; step != steps.end() && step->first <= at; ++step) lag += step->second;
      samples.push_back({at, at, lag, partition});
    }
  }
  return samples;
}

}  // namespace

bool MeasuredSpan::covers(const std::string& topic) const {
  return topics.empty() || std::ranges::count(topics, topic) > 0;
}

std::vector<MeasureSample> client_samples(Measure measure, const checkers::LogHistory& history,
                                          const MeasuredSpan& span) {
  switch (measure) {
    case Measure::produce_latency: return latency_samples(journeys_in(history, span), span, false);
    case Measure::end_to_end_latency:
      return latency_samples(journeys_in(history, span), span, true);
    case Measure::throughput: return throughput_samples(journeys_in(history, span), span);
    case Measure::consumer_lag: return lag_samples(journeys_in(history, span), span);
    default: return {};
  }
}

}  // namespace faultline::harness
