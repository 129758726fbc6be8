#include "harness/programs/application/findings/warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "harness/faults/words.h"
#include "harness/programs/application/findings/mistakes.h"
#include "harness/programs/application/kafka/library_errors.h"
#include "harness/programs/service_manager.h"

namespace faultline::harness {
namespace {

constexpr WarningInfo all_warnings[] = {
    {Warning::crash, program_rules::crashed, "the program exited with an error and was restarted"},
    {Warning::rewind, program_rules::rewound,
     "it re-read committed records, or its committed offset moved backwards"},
    {Warning::standstill, program_rules::standstill,
     "it made no progress for minutes, although the cluster was available"},
    {Warning::hang, program_rules::hung, "it had not exited 30 s after SIGTERM"},
    {Warning::stopped_commits, program_rules::commits_stopped,
     "it wrote all its output, but did not commit its last input"},
    {Warning::failed_sends, program_rules::send_failed,
     "it stopped retrying sends that the cluster had not acknowledged"},
    {Warning::aborted_input, program_rules::from_aborted,
     "it processed records of aborted transactions"},
};

class WarningFinder {
 public:
  explicit WarningFinder(const ProgramEvidence& evidence)
      : evidence_(evidence), seen_(evidence.seen) {}

  std::vector<FoundWarning> find() && {
    find_crash();
    find_rewind();
    find_standstill();
    find_hang();
    find_stopped_commits();
    find_failed_sends();
    find_aborted_input();
    return std::move(found_);
  }

 private:
  void find_crash() {
    const auto first = std::ranges::find_if(seen_.starts, &ProgramStart::has_crashed);
    if (first == seen_.starts.end()) return;

    const std::int64_t crashes = std::ranges::count_if(seen_.starts, &ProgramStart::has_crashed);
    Explanation cause{"it " + how_it_ended(*first) + last_line_of(*first)};
    if (const Exchange* failed = last_error_before(seen_, *first->ended)) cause.witness = {failed};
    found_.push_back({Warning::crash, "the program crashed " + counted(crashes, "time"), cause});
  }

  void find_rewind() {
    if (seen_.wire.rewinds.empty()) return;
    const Rewind& rewind = seen_.wire.rewinds.front();
    found_.push_back({Warning::rewind,
                      "the program went back in " + rewind.partition,
                      {fmt::format("it {} offset {} after offset {} was committed",
                                   rewind.is_commit ? "committed" : "fetched from", rewind.offset,
                                   rewind.committed)}});
  }

  void find_standstill() {
    const Standstill& longest = seen_.longest_standstill;
    if (longest.length < evidence_.limits.standstill || evidence_.is_stall()) return;
    const Explanation cause =
        find_unavoidable_standstill(seen_).value_or(explain_standstill(seen_, longest));
    found_.push_back({Warning::standstill, standstill_text(longest), cause});
  }

  void find_hang() {
    const auto hung = std::ranges::find_if(seen_.starts, [this](const ProgramStart& start) {
      return start.has_hung && !seen_.disrupted_stops.contains(*start.terminated);
    });
    if (hung == seen_.starts.end()) return;
    found_.push_back({Warning::hang,
                      "the program did not exit after SIGTERM",
                      {"it was killed 30 s later" + last_line_of(*hung)}});
  }

  void find_stopped_commits() {
    const bool is_uncommitted =
        evidence_.baseline.has_committed_input && !evidence_.has_consumed_input;
    if (!is_uncommitted || evidence_.has_stalled || evidence_.program.reads.empty()) return;

    for (const auto& [partition, end] : seen_.input_ends) {
      const std::int64_t committed = seen_.wire.committed_offset(partition);
      if (committed >= end || !seen_.wire.has_fetched_from(partition)) continue;
      found_.push_back({Warning::stopped_commits,
                        "the program has stopped committing",
                        {fmt::format("its offset of {} stays at {}, and its input ends at {}",
                                     partition, committed, end)}});
      return;
    }
  }

  // Returns whether the program itself abandoned the send. This excludes a process that a fault
  // ended, and a running process that may still be waiting for the response.
  bool has_given_up(const FailedSend& send) const {
    const ProgramStart& start = seen_.starts[send.exchange->start];
    if (start.ended) return start.exit && !start.terminated;
    return send.exchange->responded || send.exchange->sent < evidence_.healed_at;
  }

  void find_failed_sends() {
    std::vector<FailedSend> failed = unacknowledged_sends(seen_);
    std::erase_if(failed, [this](const FailedSend& send) { return !has_given_up(send); });
    if (failed.empty()) return find_unconfirmed();

    const FailedSend& first = failed.front();
    const std::string response =
        first.exchange->responded ? std::string(to_string(first.batch->error)) : "no response";
    const Explanation as_seen{
        fmt::format("it sent {} to {}, received {}, and never sent it again",
                    quoted_bytes(first.record->id), first.batch->partition, response),
        {},
        {first.exchange}};
    found_.push_back({Warning::failed_sends, counted(std::ssize(failed), "send") + " failed",
                      find_library_error(seen_).value_or(as_seen)});
  }

  // Finds records that were confirmed in the baseline but not in this run. This catches sends that
  // time out in the client's queue, which never reach the wire.
  void find_unconfirmed() {
    if (evidence_.baseline.is_endless || evidence_.has_stalled) return;
    std::set<std::string> unconfirmed;
    for (const auto& [start, id] : evidence_.baseline.confirmed) unconfirmed.insert(id);
    for (const auto& [start, id] : seen_.confirmed) unconfirmed.erase(id);
    if (unconfirmed.empty()) return;

    found_.push_back({Warning::failed_sends,
                      counted(std::ssize(unconfirmed), "send") + " failed",
                      {"it never confirmed " + quoted_bytes(*unconfirmed.begin())}});
  }

  void find_aborted_input() {
    const std::vector<checkers::OutputRecord>& surplus = evidence_.baseline.output_from_aborted;
    if (surplus.empty()) return;

    const std::string example =
        "it wrote " + quoted_bytes(surplus.front().id) + " for an input that was never committed";
    Explanation cause{example + ", because it fetches with isolation.level=read_uncommitted",
                      mistakes::read_uncommitted.id};
    if (!seen_.wire.reads_uncommitted)
      cause = {example + ". It asks for read_committed, so " + seen_.wire.library_text() +
                   " should have dropped that input",
               mistakes::aborted_delivered.id};
    found_.push_back({Warning::aborted_input,
                      counted(std::ssize(surplus), "record") + " came from aborted transactions",
                      cause});
  }

  const ProgramEvidence& evidence_;
  const Observation& seen_;
  std::vector<FoundWarning> found_;
};

}  // namespace

std::span<const WarningInfo> warning_infos() { return all_warnings; }

std::string metric_id_of(Warning warning) { return "warning_" + std::string(name_of(warning)); }

bool is_failure(const Program& program, Warning warning) {
  const bool breaks_guarantee =
      warning == Warning::aborted_input && program.guarantee != checkers::Guarantee::at_least_once;
  return breaks_guarantee || std::ranges::count(program.fail_on, warning) > 0;
}

std::vector<FoundWarning> find_warnings(const ProgramEvidence& evidence) {
  return WarningFinder(evidence).find();
}

std::vector<FailedSend> unacknowledged_sends(const Observation& seen) {
  // The key consists of the process start, the topic and the record id.
  using Key = std::tuple<std::size_t, std::string_view, std::string_view>;
  std::map<Key, FailedSend> failed;
  std::set<Key> acknowledged;
  for (const Exchange& exchange : seen.wire.exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      for (const checkers::OutputRecord& record : batch.records) {
        const Key key{exchange.start, record.topic, record.id};
        if (exchange.has_acknowledged(batch)) acknowledged.insert(key);
        if (!exchange.has_acknowledged(batch))
          failed.insert_or_assign(key, FailedSend{&exchange, &batch, &record});
      }
    }
  }

  std::vector<FailedSend> sends;
  for (const auto& [key, send] : failed) {
    if (!acknowledged.contains(key)) sends.push_back(send);
  }
  std::ranges::sort(sends, {}, [](const FailedSend& send) {
    return std::tie(send.exchange->sent, send.record->id);
  });
  return sends;
}

}  // namespace faultline::harness
