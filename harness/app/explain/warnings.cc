#include "harness/app/explain/warnings.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/shell_quote.h"
#include "harness/app/explain/history.h"
#include "harness/app/explain/library_errors.h"
#include "harness/app/explain/mistakes.h"
#include "harness/app/explain/queue_cause.h"
#include "harness/app/kafka/exchanges.h"
#include "harness/app/records/channel.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

ExplainedWarning explain_crash(const AppTrace& seen) {
  const ProgramStart& first = *std::ranges::find_if(seen.starts, &ProgramStart::has_crashed);
  const std::int64_t crashes = std::ranges::count_if(seen.starts, &ProgramStart::has_crashed);
  Explanation cause{"it " + how_it_ended(first) + last_line_of(first)};
  if (const Exchange* failed = last_error_before(seen, *first.ended)) cause.witness = {failed};
  return {"the program crashed " + counted(crashes, "time"), cause};
}

ExplainedWarning explain_rewind(const AppTrace& seen) {
  const Rewind& rewind = wire_of(seen).rewinds.front();
  return {"the program went back in " + rewind.partition,
          {fmt::format("it {} offset {} after offset {} was committed",
                       rewind.is_commit ? "committed" : "fetched from", rewind.offset,
                       rewind.committed)}};
}

ExplainedWarning explain_long_standstill(const AppTrace& seen) {
  const std::optional<Explanation> of_library =
      seen.client.is_stopped_by_library ? find_forgotten_offset_fetch(seen) : std::nullopt;
  return {standstill_text(seen.longest_standstill.length),
          of_library.value_or(explain_standstill(seen, seen.longest_standstill))};
}

ExplainedWarning explain_stopped_commits(const AppTrace& seen) {
  const auto last = std::find_if(seen.input.rbegin(), seen.input.rend(), [](const FedRecord& one) {
    return !one.is_request() && !one.is_acknowledged;
  });
  if (!last->has_offset())
    return {"the program has left messages unacknowledged",
            cause_of_waiting_input(seen).value_or(Explanation())};
  const std::string& partition = last->receipt.queue;
  const std::int64_t offset = last->receipt.position;
  return {"the program has stopped committing",
          {fmt::format("its offset of {} stays at {}, and its input ends at {}", partition,
                       wire_of(seen).committed_offset(partition), offset + 1)}};
}

ExplainedWarning explain_failed_sends(const AppTrace& seen, const Expectation& expectation) {
  // A send that times out in the client's queue never reaches the wire, and is never confirmed.
  const std::vector<FailedSend> failed = abandoned_sends(seen);
  if (failed.empty()) {
    const std::set<std::string> ids = unconfirmed_ids(seen, expectation);
    if (ids.empty()) return {"a send failed"};
    return {counted(std::ssize(ids), "send") + " failed",
            {"it never confirmed " + quoted_bytes(*ids.begin())}};
  }

  const FailedSend& first = failed.front();
  const std::string response =
      first.exchange->responded ? std::string(to_string(first.batch->error)) : "no response";
  const Explanation as_seen{
      fmt::format("it sent {} to {}, received {}, and never sent it again",
                  quoted_bytes(first.record->id), first.batch->partition, response),
      {},
      {first.exchange}};
  return {counted(std::ssize(failed), "send") + " failed",
          find_library_error(seen).value_or(as_seen)};
}

ExplainedWarning explain_aborted_input(const AppTrace& seen, const Expectation& expectation) {
  const std::vector<checkers::OutputRecord>& surplus = expectation.output_from_aborted;
  const std::string example =
      "it wrote " + quoted_bytes(surplus.front().id) + " for an input that was never committed";
  Explanation cause{example + ", because it fetches with isolation.level=read_uncommitted",
                    mistakes::read_uncommitted.id};
  if (!seen.client.reads_aborted)
    cause = {example + ". It asks for read_committed, so " + wire_of(seen).library_text() +
                 " should have dropped that input",
             mistakes::aborted_delivered.id};
  return {counted(std::ssize(surplus), "record") + " came from aborted transactions", cause};
}

ExplainedWarning explain_blocked(const AppTrace& seen) {
  const Disturbance& disturbance = seen.disturbance;
  const auto is_waiting = [](const FedRecord& one) { return !one.is_acknowledged; };
  const auto first = std::ranges::find_if(seen.input, is_waiting);
  const bool is_queue = first != seen.input.end() && queue_log_of(seen, &*first) != nullptr;
  const std::string impact = counted(std::ranges::count_if(seen.input, is_waiting), "record") +
                             " of its input stayed " +
                             (is_queue ? "unacknowledged" : "uncommitted");
  const bool is_unread =
      std::ranges::count(seen.client.unread_queues, disturbance.new_partition) > 0;
  if (is_unread)
    return {impact,
            {"it never fetched from the new partition " + disturbance.new_partition,
             mistakes::unread_partition.id}};

  Explanation cause = explain_stall(seen, seen.last_progress);
  if (!disturbance.bad_input) return {impact, cause};

  Explanation poison{cause.text, mistake_of_poison(seen).id};
  const auto refused = std::ranges::find_if(seen.calls, [&](const ServerCall& call) {
    return std::ranges::count(call.failed_inputs, *disturbance.bad_input) > 0;
  });
  if (refused != seen.calls.end()) poison.calls.push_back(&*refused);
  return {impact + " after " + disturbance.bad_text, poison};
}

}  // namespace

ExplainedWarning explain_warning(Warning warning, const AppTrace& seen,
                                 const Expectation& expectation) {
  switch (warning) {
    case Warning::crash: return explain_crash(seen);
    case Warning::rewind: return explain_rewind(seen);
    case Warning::standstill: return explain_long_standstill(seen);
    case Warning::hang:
      return {"the program did not exit after SIGTERM",
              {"it was killed 30 s later" + last_line_of(*first_hung_start(seen))}};
    case Warning::stopped_commits: return explain_stopped_commits(seen);
    case Warning::failed_sends: return explain_failed_sends(seen, expectation);
    case Warning::blocked: return explain_blocked(seen);
    case Warning::aborted_input: break;
  }
  return explain_aborted_input(seen, expectation);
}

std::string standstill_text(Duration length) {
  return fmt::format("the program made no progress for {}, although the cluster was available",
                     in_seconds(std::chrono::round<std::chrono::seconds>(length)));
}

std::string doubt_text(const Doubt& doubt) {
  switch (doubt.kind) {
    case Doubt::Kind::failed_input:
      return "an input failed or became a dead letter, so the right values of other records are "
             "not known";
    case Doubt::Kind::untraced_records:
      return fmt::format(
          "inputs failed or became dead letters, and more records than that are missing from {}. "
          "To tell whose they are, let each input and its records contain an id such as order-17",
          channels_text({doubt.subject}));
    case Doubt::Kind::undeclared_dead_letter:
      return fmt::format(
          "records went to '{}', which stays empty in the baseline. If it holds dead letters, name "
          "it with --dead-letter. Otherwise leave it out of --writes",
          doubt.subject);
    case Doubt::Kind::unset_time:
      return fmt::format(
          "{} has a time where the baseline has null. If that does not matter, pass --ignore {}",
          doubt.subject, shell_quote(doubt.subject));
    case Doubt::Kind::aborted_input:
      return "the program reads aborted records, so extra output could not be told from theirs";
    case Doubt::Kind::stopped_by_library: break;
  }
  return "librdkafka stopped the consumer, because it does not retry a failed OffsetFetch (its "
         "issue 5586). No program can avoid that";
}

}  // namespace faultline::harness
