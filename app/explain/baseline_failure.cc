#include "app/explain/baseline_failure.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "app/check/baselines.h"
#include "app/explain/traffic_text.h"
#include "app/trace/server_log.h"
#include "app/trace/trace_view.h"
#include "base/check.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

std::string last_words_of(const ProgramStart& start) {
  const std::string refused =
      start.refused_calls.empty() ? "" : " " + refused_calls_text(start.refused_calls) + ".";
  if (start.last_lines.empty()) return refused + " It printed nothing.";
  return fmt::format("{} The program's last lines:\n  {}", refused,
                     fmt::join(start.last_lines, "\n  "));
}

/// The stack trace of a JVM or of Go pushes its message out of the last lines.
std::string error_before_last_lines(const ProcessTrace& seen, const ProgramStart& start) {
  constexpr std::size_t compared_bytes = 150;  // The two are cut at different lengths.
  const auto is_shown = [&](const ErrorLine& error) {
    return std::ranges::any_of(start.last_lines, [&](const std::string& line) {
      return one_line(line, compared_bytes) == one_line(error.text, compared_bytes);
    });
  };
  if (seen.error_lines.empty() || std::ranges::any_of(seen.error_lines, is_shown)) return {};
  return " Its last error was \"" + seen.error_lines.back().text + "\".";
}

/// Returns what the servers and the program have said, and then the advice on a line of its own.
std::string evidence_and_advice(const WireTrace& seen, const std::string& words,
                                const std::string& advice) {
  const std::string error = with_request(seen.last_server_error, seen.last_failed_request);
  const std::string refusal = error.empty() ? "" : "\n" + error + ".";
  return words + refusal + (advice.empty() ? "" : "\n" + advice.substr(1));
}

/// Returns sentences on what Faultline itself has refused, defaulted or replaced. Each sentence
/// starts with a space.
std::string interference_in(const WireTrace& seen) {
  const auto& [unsupported, responses, unreadable, variables, settings] = seen.interference;
  std::string text;
  if (!unsupported.empty())
    text += fmt::format(" Upgrade the client, or let it negotiate its versions, because {}.",
                        unsupported_requests_text(seen.interference));
  if (!responses.empty())
    text += fmt::format(
        " The mock server has answered {} with its default, 200 and {{}}. Use --respond to change "
        "that.",
        listed({responses.begin(), responses.end()}));
  if (!seen.missing_addresses.empty())
    text += " " + missing_addresses_text(seen.missing_addresses) + ".";
  if (!variables.empty() && !seen.calls.empty())
    text += fmt::format(
        " Faultline has set {}, which a framework prefers to the URL in its own settings. If that "
        "URL has options, pass the whole URL to --with.",
        listed({variables.begin(), variables.end()}));
  return text;
}

/// Returns sentences that describe the program's unsuccessful requests. Each sentence starts with a
/// space.
std::string obstacles_in(TraceView<const InputTrace, const WireTrace> seen) {
  std::string text;
  if (!seen.inputs().requests.refused.empty())
    text += " Use --input-template to change the body of the requests.";
  const std::string error =
      with_request(seen.wire().last_server_error, seen.wire().last_failed_request);
  std::set<std::string_view> advice;
  for (const ServerKind* kind : server_kinds()) {
    for (const Need& need : kind->needs) {
      if (RE2::PartialMatch(error, need.error) && advice.insert(need.advice).second)
        text += fmt::format(" {}", need.advice);
    }
  }
  return text;
}

std::string hint_from_logs(const Program& program, const AppTrace& seen, bool is_certain) {
  for (const std::shared_ptr<ServerLog>& log : seen.logs) {
    const ServerLog::Hint hint = log->hint(program, seen);
    if (!hint.text.empty() && hint.is_certain == is_certain) return hint.text;
  }
  return {};
}

/// Returns a hint about why the program produced no output.
std::string why_nothing(const Program& program, const AppTrace& seen) {
  if (std::string hint = hint_from_logs(program, seen, false); !hint.empty()) return hint;
  if (seen.has_finished && !program.reads.empty() &&
      seen.starts.back().ended < seen.input_ended.value_or(no_deadline))
    return "It exited before its input arrived. Pass --input-time 0s to write the input before the "
           "program starts.";
  if (!program.id.empty() && has_item(program.writes, standard_output))
    return "Check that --id matches its lines.";
  if (!seen.written_before.empty()) return "The rows were the same before its start.";
  if (!seen.written.empty() && program.confirms.empty())
    return "It wrote only dead letters; use --input-template to change the format of its input.";
  const auto stored = std::ranges::find_if(seen.calls, [](const ServerCall& call) {
    return call.is_write() && call.has_taken_effect && !call.inputs.empty() &&
           !is_commit(call.kind);
  });
  if (stored != seen.calls.end())
    return fmt::format("It sent its input to {} in {}; check that --writes reads that.",
                       stored->server, quoted_bytes(stored->text, 80));
  if (seen.input.empty()) return "If it needs input, name the topic with --reads.";
  return "If it needs a particular input format, use --input or --input-template. It must write "
         "within the time of --settle.";
}

/// Returns whether the program still wrote in the second half of a long wait without progress.
bool writes_without_end(TraceView<const RunTrace, const ProgressTrace, const OutputTrace> seen,
                        const Expectation& expectation) {
  const Duration waited =
      seen.run().skipped.between(seen.progress().last_progress, seen.run().ended);
  return waited >= expectation.limits.stall && !expectation.is_lasting_producer() &&
         expectation.program.guarantee != checkers::Guarantee::last_value &&
         seen.run().skipped.between(seen.progress().last_progress, seen.outputs().last_output()) >
             waited / 2;
}

/// Describes the program's unfinished work. Returns an empty string if the program has finished.
std::string work_left_in(const AppTrace& seen, const Expectation& expectation) {
  if (seen.has_finished) return {};
  if (writes_without_end(seen, expectation)) {
    return expectation.program.reads.empty()
               ? "does not stop writing. Let it end, or select the records that count with "
                 "--confirms"
               : "does not stop writing after its input has ended. Select its results with --id, "
                 "or "
                 "pass a --settle that ends before such records or long after them";
  }
  if (!seen.progress.is_delivered()) return "stops fetching before the end of its input";

  // A program that filters records or commits rarely may also leave its last input uncommitted. But
  // its counts of committed and written records then differ.
  std::set<std::string_view> queues;
  for (const FedRecord& record : seen.input) queues.insert(record.receipt.queue);
  const InputProgress& progress = seen.progress;
  if (expectation.program.writes.empty() || progress.acknowledged != seen.output.size() ||
      progress.queued - progress.acknowledged <= queues.size())
    return {};
  return fmt::format(
      "has written and committed {} of {} records, and then does nothing more. If it waits for a "
      "full batch, let it write after a time too, or choose --records that fill its batches",
      progress.acknowledged, progress.queued);
}

bool has_written_nothing(const Program& program,
                         TraceView<const ProcessTrace, const OutputTrace> seen) {
  if (program.writes.empty()) return false;
  if (seen.outputs().output.empty() ||
      (!program.confirms.empty() && seen.processes().confirmed.empty()))
    return true;

  const auto contents_of = [&](const std::vector<WrittenRecord>& records) {
    std::multiset<std::pair<std::string_view, std::string_view>> contents;
    for (const WrittenRecord& record : records) {
      if (!has_item(program.dead_letter, record.output))
        contents.emplace(record.output, record.value);
    }
    return contents;
  };
  return contents_of(seen.outputs().written) == contents_of(seen.outputs().written_before);
}

/// Checks that output records can be traced to input requests. The harness needs this to excuse the
/// missing records of a failed request.
BaselineCheck check_traceable(const Program& program,
                              TraceView<const InputTrace, const OutputTrace> seen) {
  if (program.reads.empty() ||
      std::ranges::count_if(seen.inputs().input, &FedRecord::is_request) < 2)
    return {};

  const auto has_id = [](const checkers::OutputRecord& record) { return !record.inputs.empty(); };
  if (seen.outputs().output.empty() || std::ranges::any_of(seen.outputs().output, has_id))
    return {};
  return BaselineFailure(BaselineFailure::Kind::cannot_test,
                         "no record of the output has the id of its request, as " +
                             quoted_bytes(seen.outputs().output.front().id) +
                             " shows. Put {{id}}, {{uuid}} or {{number}} into a part of "
                             "--input-template that the output keeps");
}

/// Returns the id with a 0 for each part that has a digit: "event-0" for "event-17".
std::string form_of(std::string id) {
  RE2::GlobalReplace(&id, R"(\w*\d\w*)", "0");
  return id;
}

// The pattern may also match a line that confirms nothing, such as a summary. So a missing record
// is a loss only if another confirmation of its form has its record.
BaselineCheck check_confirmations(TraceView<const ProcessTrace, const OutputTrace> seen) {
  std::set<std::string_view> written;
  for (const checkers::OutputRecord& record : seen.outputs().output) written.insert(record.id);
  std::set<std::string> forms;
  std::vector<std::string> missing;
  for (const auto& [start, id] : seen.processes().confirmed) {
    if (written.contains(id)) forms.insert(form_of(id));
    if (!written.contains(id)) missing.push_back(id);
  }
  if (missing.empty()) return {};

  const auto has_usual_form = [&](const std::string& id) { return forms.contains(form_of(id)); };
  if (const auto lost = std::ranges::find_if(missing, has_usual_form); lost != missing.end())
    return BaselineFailure(
        BaselineFailure::Kind::loses_records,
        fmt::format(
            "without any fault, {} of {} confirmed records never reached the output, such as {}.{}",
            std::ranges::count_if(missing, has_usual_form), seen.processes().confirmed.size(),
            quoted_bytes(*lost), last_words_of(seen.processes().starts.back())));
  return BaselineFailure(
      BaselineFailure::Kind::cannot_test,
      fmt::format("in the fault-free baseline, the program confirms {}, and no record has that id: "
                  "the first one has {}. Let the group of --confirms and --id find the same text",
                  quoted_bytes(missing.front()), quoted_bytes(seen.outputs().output.front().id)));
}

std::string advice_on_difference(const Program& program) {
  if (program.count > 1 && std::ranges::any_of(program.writes, &IoChannel::is_command))
    return "A command sees only the files of the first instance";
  if (!program.id.empty())
    return "Check that --id finds a part that stays the same. Where it finds nothing, the whole "
           "value counts";
  return "Use --ignore to leave out a part that changes, or --id to select the part that "
         "identifies a record: a pattern such as 'order (\\d+)', "
         "a JSON pointer such as /order/id, key, or input";
}

// With last-value, a program may rightly write only the newest of several inputs.
BaselineCheck check_same_inputs(const Program& program, const AppTrace& first,
                                const AppTrace& second) {
  if (program.guarantee == checkers::Guarantee::last_value) return {};

  for (const auto& [with, without] : {std::pair(&second, &first), {&first, &second}}) {
    std::vector<std::size_t> lost;
    std::ranges::set_intersection(inputs_with_output(*with), inputs_without_output(*without),
                                  std::back_inserter(lost));
    if (lost.empty()) continue;
    return BaselineFailure(
        BaselineFailure::Kind::loses_records,
        fmt::format(
            "without any fault, the program loses records. One fault-free run has output for "
            "{} that another has none for, such as {}. The two runs differ only in timing.{}",
            counted(std::ssize(lost), "input"),
            quoted_bytes(with->identity.input_ids().id_of(lost.front())),
            last_words_of(without->starts.back())));
  }
  return {};
}

BaselineCheck check_same_output(const Program& program, const AppTrace& first,
                                const AppTrace& second) {
  const bool is_last_value = program.guarantee == checkers::Guarantee::last_value;
  const checkers::Guarantee strictest =
      is_last_value ? program.guarantee : checkers::Guarantee::exactly_once;
  const checkers::OutputDifference difference =
      compare_output({strictest, program.ordered, first.output, first.output}, second.output);
  if (!difference.breaks(strictest)) return {};
  for (const AppTrace* seen : {&first, &second}) {
    if (const std::string crashes = crashes_in(*seen); !crashes.empty())
      return BaselineFailure(BaselineFailure::Kind::crashed, crashes);
  }

  TRY(check_same_inputs(program, first, second));

  // Nothing is missing or unexpected then, so one run has a second copy of an input's record.
  for (const auto& [with, without] : {std::pair(&second, &first), {&first, &second}}) {
    const checkers::OutputDifference copies =
        compare_output({strictest, false, without->output, without->output}, with->output);
    if (is_last_value || !copies.lost.empty() || !copies.unexpected.empty() ||
        copies.duplicated.empty())
      continue;
    const checkers::OutputRecord& copy = with->output[copies.duplicated.front()];
    if (copy.inputs.empty() || program.guarantee != strictest) continue;
    return BaselineFailure(
        BaselineFailure::Kind::duplicates_records,
        fmt::format("without any fault, the program duplicates records. One fault-free run has {} "
                    "more often than another. The two runs differ only in timing",
                    quoted_bytes(copy.id)));
  }

  BaselineFailure failure(BaselineFailure::Kind::cannot_test,
                          "two fault-free runs give different output: ");
  failure.advice = advice_on_difference(program);
  if (!difference.wrong_last.empty()) {
    const checkers::OutputRecord& last = second.output[difference.wrong_last.front()];
    const auto other = std::ranges::find_if(
        first.output.rbegin(), first.output.rend(),
        [&](const auto& one) { return one.topic == last.topic && one.key == last.key; });
    failure.text += fmt::format("{} ends with different values, {} and {}",
                                last.key.empty() ? program.output(last.topic).in_words()
                                                 : "the key " + quoted_bytes(last.key),
                                quoted_bytes(other->id), quoted_bytes(last.id));
    failure.advice = "If a value has a time or a random part, leave it out with --ignore";
  } else if (!difference.lost.empty()) {
    failure.text += "only the first has " + quoted_bytes(first.output[difference.lost.front()].id);
    if (!difference.unexpected.empty())
      failure.text +=
          ", and only the second " + quoted_bytes(second.output[difference.unexpected.front()].id);
  } else if (difference.reordered.empty()) {
    const std::size_t extra = difference.unexpected.empty() ? difference.duplicated.front()
                                                            : difference.unexpected.front();
    failure.text +=
        fmt::format("the second has {} more often", quoted_bytes(second.output[extra].id));
  } else {
    failure.text += "the records of one key come in different orders";
    failure.advice = "If that is right, leave out --ordered, or use --partitions 1";
  }
  return failure;
}

std::string idleness_text(const Traffic& traffic) {
  std::vector<ChannelName> idle = idle_channels_of(traffic, true);
  const std::string text = "it waits on " + channel_list(idle) + ", and has received nothing there";
  std::erase_if(idle, [&](const ChannelName& one) { return !traffic.channels.at(one).is_missing; });
  return idle.empty()
             ? text
             : text + ". The brokers lack " + channel_list(idle) + " (--topic creates a topic)";
}

/// Returns the last process that has exited, or else the last one.
const ProgramStart& last_exit_in(const ProcessTrace& seen) {
  const auto last = std::find_if(seen.starts.rbegin(), seen.starts.rend(),
                                 [](const ProgramStart& one) { return one.exit.has_value(); });
  return last != seen.starts.rend() ? *last : seen.starts.back();
}

std::string exits_text(const ProcessTrace& seen) {
  const std::int64_t crashes = std::ranges::count_if(seen.starts, &ProgramStart::has_crashed);
  if (crashes == 0) return "the program exits at each start, without a port or a request";
  return fmt::format("the program crashed {}: it {}", counted(crashes, "time"),
                     how_it_ended(last_exit_in(seen)));
}

std::string defect_text(const Defect& defect, const WireTrace& wire, const ProcessTrace& process) {
  switch (defect.kind) {
    case Defect::Kind::keeps_ending: return exits_text(process);
    case Defect::Kind::refused_write: return refusal_text(wire.traffic.writes.at(defect.write));
    case Defect::Kind::idle_consumer: return idleness_text(wire.traffic);
    case Defect::Kind::stopped_consumer:
      return "it has logged an error and stopped sending requests, with most of its messages "
             "unread";
    case Defect::Kind::disconnected:
      return "it has received no message or request, and has written nothing for the input";
    case Defect::Kind::unsupported: break;
  }
  const std::set<std::string>& unreadable = wire.interference.unreadable;
  if (unreadable.empty()) return "the program needs a request that is not supported";
  return fmt::format(
      "the program talks to {}, which Faultline cannot read. "
      "docs/guides/applications/input-and-faults.md "
      "lists the protocols that it reads, all without TLS",
      listed({unreadable.begin(), unreadable.end()}));
}

/// Returns the item of `unused` that allows the defect, or an empty text if none does.
std::string unused_item_for(const Defect& defect, const Traffic& traffic, const Program& program) {
  if (defect.kind == Defect::Kind::refused_write)
    return traffic.writes.at(defect.write).channel.text();
  if (defect.kind == Defect::Kind::keeps_ending || defect.kind == Defect::Kind::unsupported)
    return {};
  const std::vector<ChannelName> idle = idle_channels_of(traffic, true);
  return idle.size() == 1 && defect.kind == Defect::Kind::idle_consumer ? idle.front().text()
                                                                        : program.name;
}

}  // namespace

BaselineFailure with_variations(BaselineFailure failure, const Variations& found,
                                bool is_steady_alone) {
  if (is_steady_alone)
    return {BaselineFailure::Kind::possible_race,
            failure.text +
                ". With one instance they agree, and neither the date nor the program's random "
                "numbers change the result. So it depends on the schedule of the instances. If "
                "they read, change and write the same data, make that one atomic step, or give all "
                "input for it the same partition"};

  std::vector<std::string> causes;
  if (found.date) causes.emplace_back("the date");
  if (found.start) causes.emplace_back("the process id or the random numbers");
  if (found.schedule) causes.emplace_back("the timing of its input and its threads");
  if (!causes.empty()) failure.text += ". It changes with " + listed(causes);
  return {failure.kind, failure.text + ". " + failure.advice};
}

void missing_value(const BaselineFailure& failure, const char* file, int line) {
  faultline::missing_value(Error(Errc::invalid_argument, failure.text), file, line);
}

BaselineCheck check_finished(const AppTrace& seen, const Expectation& expectation) {
  const Program& program = expectation.program;
  const bool is_empty = has_written_nothing(program, seen);
  const bool fails_requests =
      !seen.requests.last_failure.empty() &&
      (seen.requests.is_waiting ||
       (seen.requests.refused.size() == seen.input.size() && !seen.system->has_checks));
  const std::string work_left = work_left_in(seen, expectation);
  const std::string interference = interference_in(seen);
  const std::string obstacles = obstacles_in(seen) + interference;

  const std::string crashes = crashes_in(seen);
  const bool lacks_commits =
      !seen.has_finished && !seen.progress.is_acknowledged() && !seen.commits.empty();
  const bool is_incomplete = is_empty || fails_requests || lacks_commits || !work_left.empty();
  // A service may exit until those that it needs have started.
  const bool has_crashed_at_work =
      !seen.system->has_checks || std::ranges::any_of(seen.starts, [&](const ProgramStart& start) {
        return start.has_crashed() &&
               (start.ended >= seen.system->began || &start == &seen.starts.back());
      });
  if (!crashes.empty() && (is_incomplete || (program.writes.empty() && has_crashed_at_work))) {
    const bool got_plain_input =
        is_empty && program.input.empty() && program.input_template.empty() && !seen.input.empty();
    if (!obstacles.empty() || !seen.last_server_error.empty())
      return BaselineFailure(BaselineFailure::Kind::crashed,
                             evidence_and_advice(seen, crashes, obstacles));
    return BaselineFailure(
        BaselineFailure::Kind::crashed,
        crashes + (got_plain_input
                       ? "\nIf it needs JSON or another format, use --input or --input-template."
                       : ""));
  }

  const std::string last_words = last_words_of(seen.starts.back());
  const std::string details = evidence_and_advice(seen, last_words, obstacles);
  if (fails_requests)
    return BaselineFailure(BaselineFailure::Kind::cannot_test,
                           fmt::format("in the fault-free baseline, the input {}.{}",
                                       seen.requests.last_failure, details));
  if (seen.unreadable_output)
    return BaselineFailure(BaselineFailure::Kind::cannot_test,
                           evidence_and_advice(seen, seen.unreadable_output->detail, obstacles));
  if (const std::string hint = is_empty ? hint_from_logs(program, seen, true) : ""; !hint.empty())
    return BaselineFailure(
        BaselineFailure::Kind::cannot_test,
        fmt::format("in the fault-free baseline, the program wrote nothing to {}. {}{}",
                    channels_text(program.writes), hint, details));
  if (is_empty) {
    const std::string guess =
        seen.interference.unsupported.empty() ? " " + why_nothing(program, seen) : "";
    return BaselineFailure(
        BaselineFailure::Kind::tested_nothing,
        fmt::format("in the fault-free baseline, the program wrote nothing to {}.{}",
                    channels_text(program.writes),
                    evidence_and_advice(seen, last_words, obstacles + guess)));
  }
  if (!seen.client.unread_queues.empty()) {
    return BaselineFailure(
        BaselineFailure::Kind::cannot_test,
        fmt::format(
            "in the fault-free baseline, the program never fetched from {}, so it loses the "
            "input there. If that is intended, change --reads or --partitions.{}",
            listed(seen.client.unread_queues), details));
  }
  if (work_left.empty()) return {};
  return BaselineFailure(
      BaselineFailure::Kind::cannot_test,
      fmt::format("in the fault-free baseline, the program {}.{}", work_left, details));
}

BaselineCheck check_commands(const SystemTrace& seen) {
  const std::string where = "in the fault-free baseline, ";
  for (const std::string& failure : {seen.prepare_failure, seen.client_failure}) {
    if (!failure.empty())
      return BaselineFailure(BaselineFailure::Kind::cannot_test, where + failure);
  }
  for (const auto& [name, result] : seen.checks) {
    if (!result.failure.empty())
      return BaselineFailure(
          BaselineFailure::Kind::cannot_test,
          fmt::format("{}the check '{}' could not run: it {}", where, name, result.failure));
  }
  if (!seen.has_checks || seen.has_confirmed_request()) return {};

  const auto failed = std::ranges::find_if(seen.requests, [](const ClientRequest& one) {
    return one.outcome != ClientRequest::Outcome::confirmed;
  });
  std::string example;
  if (failed != seen.requests.end())
    example = fmt::format(". {} got {} {}", quoted_bytes(failed->text),
                          failed->status.empty() ? "no confirmation" : failed->status,
                          one_line(failed->response, 200));
  return BaselineFailure(BaselineFailure::Kind::tested_nothing,
                         where + "no request of a client succeeded" + example);
}

BaselineCheck check_identities(const Program& program,
                               TraceView<const ProcessTrace, const OutputTrace> seen) {
  const auto has_first_id = [&](const checkers::OutputRecord& record) {
    return record.id == seen.outputs().output.front().id;
  };
  const bool counts_ids =
      !program.id.empty() && program.guarantee != checkers::Guarantee::last_value;
  if (counts_ids && seen.outputs().output.size() > 1 &&
      std::ranges::all_of(seen.outputs().output, has_first_id)) {
    return BaselineFailure(
        BaselineFailure::Kind::cannot_test,
        "--id gives all records the identity " + quoted_bytes(seen.outputs().output.front().id) +
            ". A JSON pointer begins with /, and a pattern needs a group around what differs");
  }
  return check_confirmations(seen);
}

BaselineCheck check_agreement(const Program& program, const AppTrace& first,
                              const AppTrace& second) {
  TRY(check_same_output(program, first, second));
  return check_traceable(program, second);
}

BaselineFailure failure_for(std::span<const Defect> defects,
                            std::span<const TracedApp> applications) {
  using enum Defect::Kind;
  ENSURE(!defects.empty());
  BaselineFailure failure;
  std::vector<std::string> parts;
  std::set<std::string> items;
  std::set<std::size_t> quoted;
  for (const Defect& defect : defects) {
    const auto& [seen, expectation] = applications[defect.application];
    const std::string name = applications.size() > 1 ? expectation.program.name + ": " : "";
    std::string& text = parts.emplace_back(
        fmt::format("{}in the fault-free baseline, {}.", name, defect_text(defect, seen, seen)));
    items.insert(unused_item_for(defect, seen.traffic, expectation.program));
    if (!quoted.insert(defect.application).second) continue;

    const ProgramStart& start =
        defect.kind == keeps_ending ? last_exit_in(seen) : seen.starts.back();
    if (defect.kind == keeps_ending && start.has_crashed())
      failure.kind = BaselineFailure::Kind::crashed;
    const std::string words = error_before_last_lines(seen, start) + last_words_of(start);
    text += defect.kind == refused_write
                ? obstacles_in(seen)
                : evidence_and_advice(seen, words, obstacles_in(seen) + interference_in(seen));
  }

  const std::vector<ChannelName> unread = unread_channels_in(applications);
  if (!unread.empty() &&
      (defects.back().kind == idle_consumer || defects.back().kind == disconnected))
    parts.push_back("Written, and read by no service: " + channel_list(unread) + ".");
  if (!items.contains(""))
    parts.push_back(
        fmt::format(R"(If that is intended, add unused = ["{}"] to the test (--unused).)",
                    fmt::join(items, R"(", ")")));
  failure.text = fmt::format("{}", fmt::join(parts, "\n"));
  return failure;
}

std::string unsupported_requests_text(const Interference& interference) {
  std::vector<std::string> texts;
  for (const auto& [key, request] : interference.unsupported) texts.push_back(request.text);
  return texts.empty() ? "" : "the brokers close the connection at " + listed(texts);
}

std::string crashes_in(const ProcessTrace& baseline) {
  const auto first = std::ranges::find_if(baseline.starts, &ProgramStart::has_crashed);
  if (first == baseline.starts.end()) return {};
  const std::int64_t crashes = std::ranges::count_if(baseline.starts, &ProgramStart::has_crashed);
  return fmt::format("in the fault-free baseline, the program crashed {}: it {}.{}{}",
                     counted(crashes, "time"), how_it_ended(*first),
                     error_before_last_lines(baseline, *first), last_words_of(*first));
}

}  // namespace faultline::harness
