#include "harness/systems/kafka/omissions.h"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "checkers/log/log_model.h"
#include "checkers/log/readers.h"
#include "harness/systems/kafka/steps/stepped_clients.h"

namespace faultline::harness {

OmissionList::OmissionList(const RunState& state) : state_(state), result_(state.run.result) {
  for (const checkers::ReaderService& reader : result_.service->readers)
    records_read_.emplace(reader.name, reader.read);
}

const KafkaSpec& OmissionList::stated() const {
  return has_random_clients() ? spec_of(*state_.run.with_all_clients()) : state_.spec;
}

void OmissionList::add(Kind kind, Omission omission) {
  omissions_.emplace(kind, std::move(omission));
}

// If the swarm has switched a topic's producers off, its readers have nothing to do.
void OmissionList::add_client(Kind kind, std::string what, std::string why, bool was_off) {
  add(kind, {std::move(what), std::move(why), has_random_clients(), was_off});
}

void OmissionList::add_if_idle(std::string_view noun, const std::string& reader, std::string why,
                               bool was_off) {
  if (follows_steps(state_.scenario, reader)) return;
  const auto read = records_read_.find(reader);
  if (read == records_read_.end() || read->second == 0)
    add_client(Kind::idle_client, fmt::format("{} {} read no record", noun, reader), std::move(why),
               was_off);
}

void OmissionList::count_action(std::string_view action, std::uint64_t times) {
  const std::string id = fmt::format("action_{}", action);
  const auto known = std::ranges::find(result_.metrics, id, &Metric::id);
  (known != result_.metrics.end() ? *known
                                  : result_.metrics.emplace_back(Metric{id, std::string(action)}))
      .count += times;
}

// The length of an outage that only the healing has ended would read like a time to recover.
// Shorter waits than a quarter of the run may just have begun late.
void OmissionList::add_lasting_outages() {
  const Time end = Time{} + state_.run.workload_length();
  const Duration shortest = std::max<Duration>(state_.run.workload_length() / 4, 1s);
  const checkers::Service& service = *result_.service;
  const auto add_outage = [&](const std::string& what) {
    add(Kind::lasting_outage, {what + " did not resume before the workload ended", "", true});
  };

  const checkers::LogHistory& history = result_.history;
  // A client that no step asks to try again says nothing about how long an outage lasts.
  std::set<std::int32_t> stepped;
  for (const auto& [process, node] : history.names.processes) {
    if (follows_steps(state_.scenario, node)) stepped.insert(process);
  }
  std::map<checkers::PartitionIndex, Time> last_acknowledged, last_waited;
  for (const checkers::LogOperation& send : history.operations) {
    if (stepped.contains(send.process)) continue;
    const bool is_in_time = send.completion_index != checkers::no_event && send.completed < end;
    for (const checkers::LogRecord& record : history.sent_by(send)) {
      Time& acknowledged = last_acknowledged[record.partition];
      if (is_in_time && record.offset != checkers::no_offset) {
        acknowledged = std::max(acknowledged, send.completed);
      } else if (send.acks != checkers::Acks::none && send.invoked < end &&
                 send.completion_index != checkers::no_event) {
        Time& waited = last_waited[record.partition];
        waited = std::max(waited, std::min(send.completed, end));
      }
    }
  }
  for (const auto& [partition, waited] : last_waited) {
    // A send that is refused at once need not be under way at the very end.
    const Duration refused = waited - last_acknowledged.at(partition);
    if (refused >= shortest && end - waited < shortest && service.write_outage >= shortest)
      return add_outage("writes");
  }

  const auto is_overdue = [&](const checkers::Passage& record) {
    return record.acknowledged + shortest <= end && record.passed >= end;
  };
  const auto is_recent = [&](const checkers::Passage& record) {
    return record.passed < end && record.passed + shortest > end;
  };
  for (const checkers::ReaderProgress& reader :
       progress_of_readers(history, build_log_model(history))) {
    // The history also has the end reader, which is no client of the scenario.
    const bool is_client =
        records_read_.contains(reader.name) && !follows_steps(state_.scenario, reader.name);
    if (is_client && std::ranges::any_of(reader.records, is_overdue) &&
        std::ranges::none_of(reader.records, is_recent))
      add_outage("the reads of " + reader.name);
  }
}

void OmissionList::report() && {
  add_lasting_outages();
  for (auto& [kind, omission] : omissions_) result_.omissions.push_back(std::move(omission));
}

}  // namespace faultline::harness
