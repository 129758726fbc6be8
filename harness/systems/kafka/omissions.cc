#include "harness/systems/kafka/omissions.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/log/log_model.h"
#include "checkers/log/readers.h"

namespace faultline::harness {
namespace {

class OmissionList {
 public:
  explicit OmissionList(const RunState& state)
      : state_(state),
        result_(state.run.result),
        has_random_clients_(state.run.with_all_clients()),
        stated_(has_random_clients_ ? spec_of(*state.run.with_all_clients()) : state.spec) {}

  void add_producers() {
    std::set<std::int32_t> succeeded;
    std::map<std::int32_t, std::uint32_t> errors;
    const checkers::LogHistory& history = result_.history;
    for (const checkers::LogOperation& send : history.operations) {
      if (history.sent_by(send).empty()) continue;
      if (send.told() == checkers::Outcome::ok) succeeded.insert(send.process);
      if (send.error != 0) errors[send.process] = send.error;
    }

    for (const Producer& producer : stated_.producers) {
      for (std::int64_t i = 0; i < producer.count; ++i) {
        const std::string node = fmt::format("{}-{}", producer.name, i);
        bool has_sent = false;
        std::string why = last_error_of(node);
        for (const auto& [process, name] : history.names.processes) {
          if (name != node) continue;
          has_sent = has_sent || succeeded.contains(process);
          if (errors.contains(process)) why = history.errors[errors.at(process)];
        }
        if (!has_sent)
          add_client("producer " + node + " wrote no record", why,
                     is_off(producer, state_.spec.producers));
      }
    }
  }

  void add_readers() {
    for (const Consumer& consumer : stated_.consumers) {
      for (std::int64_t i = 0; i < consumer.count; ++i)
        add_reader("consumer", fmt::format("{}-{}", consumer.name, i),
                   is_off(consumer, state_.spec.consumers));
    }
    const auto add_all = [&](std::string_view kind, const auto& stated, const auto& running) {
      for (const auto& group : stated) add_reader(kind, group.name, is_off(group, running));
    };
    add_all("group", stated_.groups, state_.spec.groups);
    add_all("pipeline", stated_.pipelines, state_.spec.pipelines);
    add_all("share group", stated_.share_groups, state_.spec.share_groups);
  }

  // A group whose members are always expelled before they commit reads the same records for ever.
  // It catches up after the workload only because its members then stop working on them.
  void add_stuck_groups() {
    const checkers::LogHistory& history = result_.history;
    for (const Group& group : stated_.groups) {
      const bool was_off = is_off(group, state_.spec.groups);
      std::string why;
      bool has_committed = false;
      for (const checkers::LogOperation& commit : history.operations) {
        if (commit.kind != checkers::OperationKind::commit ||
            commit.invoked - Time{} >= state_.run.workload_length() ||
            history.groups[history.details_of(commit).group] != group.name)
          continue;
        has_committed = has_committed || commit.outcome == checkers::Outcome::ok;
        if (commit.outcome == checkers::Outcome::fail) why = history.errors[commit.error];
      }
      if (was_off || (!has_committed && !why.empty()))
        add_client("group " + group.name + " had all of its commits refused", why, was_off);
    }
  }

  // The other members read all records, so the group's figures do not show this.
  void add_refused_members() {
    for (const auto& [node, life] : state_.groups.members) {
      if (!life.has_owned && !life.refusal.empty())
        result_.omissions.push_back({"member " + node + " got no partition", life.refusal, true});
    }
  }

  // The length of an outage that only the healing has ended would read like a time to recover.
  // Shorter waits than a quarter of the run may just have begun late.
  void add_lasting_outages() {
    const Time end = Time{} + state_.run.workload_length();
    const Duration shortest = std::max<Duration>(state_.run.workload_length() / 4, 1s);
    const checkers::Service& service = *result_.service;
    const auto add = [&](const std::string& what) {
      result_.omissions.push_back({what + " did not resume before the workload ended", "", true});
    };

    const checkers::LogHistory& history = result_.history;
    std::map<checkers::PartitionIndex, Time> last_acknowledged, last_waited;
    for (const checkers::LogOperation& send : history.operations) {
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
        return add("writes");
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
          std::ranges::count(service.readers, reader.name, &checkers::ReaderService::name) > 0;
      if (is_client && std::ranges::any_of(reader.records, is_overdue) &&
          std::ranges::none_of(reader.records, is_recent))
        add("the reads of " + reader.name);
    }
  }

  // An admin picks one of its actions at random, so it only has to complete any of them.
  void add_admins() {
    for (const Admin& admin : stated_.admins) {
      const auto outcome_of = [&](AdminAction action) {
        const auto found = state_.admin_actions.find({admin.name, action});
        return found == state_.admin_actions.end() ? AdminTally() : found->second;
      };
      const bool was_off = is_off(admin, state_.spec.admins);
      const bool is_idle = std::ranges::none_of(
          admin.actions, [&](AdminAction action) { return outcome_of(action).done > 0; });
      for (const AdminAction action : std::set(admin.actions.begin(), admin.actions.end())) {
        const AdminTally tally = outcome_of(action);
        if (!was_off) count(name_of(action), tally.done);
        if (tally.done == 0)
          result_.omissions.push_back(
              {fmt::format("admin {} completed no {}", admin.name, name_of(action)),
               tally.last_error, !is_idle || has_random_clients_, was_off});
      }
    }
  }

  void add_actions() {
    for (std::size_t i = 0; i < state_.spec.actions.size(); ++i) {
      const TimedAction& action = state_.spec.actions[i];
      count(name_of(action.kind), state_.actions[i].is_done ? 1 : 0);
      if (state_.actions[i].is_moving)
        result_.omissions.push_back(
            {item_path("action", i) + " (reassign) was not seen to complete during the workload",
             "", true});
      if (state_.actions[i].is_done) continue;
      result_.omissions.push_back(
          {fmt::format("{} ({}) was not accepted", item_path("action", i), name_of(action.kind)),
           state_.actions[i].last_error});
    }
  }

 private:
  template <class Client>
  static bool is_off(const Client& client, const std::vector<Client>& running) {
    return std::ranges::count(running, client.name, &Client::name) == 0;
  }

  std::string last_error_of(const std::string& client) const {
    const auto found = state_.groups.last_errors.find(client);
    return found == state_.groups.last_errors.end() ? "" : found->second;
  }

  // If the swarm has switched a topic's producers off, its readers have nothing to do.
  void add_client(std::string what, std::string why, bool was_off) {
    result_.omissions.push_back({std::move(what), std::move(why), has_random_clients_, was_off});
  }

  void add_reader(std::string_view kind, const std::string& name, bool was_off) {
    const std::vector<checkers::ReaderService>& readers = result_.service->readers;
    const auto reader = std::ranges::find(readers, name, &checkers::ReaderService::name);
    if (reader == readers.end() || reader->read == 0)
      add_client(fmt::format("{} {} read no record", kind, name), last_error_of(name), was_off);
  }

  void count(std::string_view action, std::uint64_t times) {
    const std::string id = fmt::format("action_{}", action);
    const auto known = std::ranges::find(result_.metrics, id, &Metric::id);
    (known != result_.metrics.end() ? *known
                                    : result_.metrics.emplace_back(Metric{id, std::string(action)}))
        .count += times;
  }

  const RunState& state_;
  RunResult& result_;
  const bool has_random_clients_;
  const KafkaSpec& stated_;
};

}  // namespace

void report_omissions(const RunState& state) {
  OmissionList list(state);
  list.add_producers();
  list.add_readers();
  list.add_stuck_groups();
  list.add_refused_members();
  list.add_lasting_outages();
  list.add_admins();
  list.add_actions();
}

}  // namespace faultline::harness
