#include "harness/programs/application/explain/calls.h"

#include <fmt/format.h>
#include <algorithm>
#include "harness/programs/application/explain/mistakes.h"
#include "harness/programs/application/kafka/exchanges.h"
#include "harness/programs/application/records/channel.h"

namespace faultline::harness {
namespace {

using ServerCalls = std::vector<const ServerCall*>;

bool shares_input(const std::vector<std::size_t>& inputs, const checkers::OutputRecord& record) {
  return std::ranges::find_first_of(inputs, record.inputs) != inputs.end();
}

bool is_write(const ServerCall& call) {
  return call.kind != nullptr && call.kind->purpose == Purpose::write;
}

/// Returns whether the call went to the server that stores `record`. If the record was read by a
/// command, any server matches.
bool is_to_server_of(const ServerCall& call, const checkers::OutputRecord& record) {
  const IoChannel channel(record.topic);
  return channel.kind == IoChannel::Kind::command ||
         call.server.substr(0, call.server.rfind('-')) == channel.prefix;
}

ServerCalls calls_where(const AppTrace& seen,
                        const std::function<bool(const ServerCall&)>& predicate) {
  ServerCalls found;
  for (const ServerCall& call : seen.calls) {
    if (predicate(call)) found.push_back(&call);
  }
  return found;
}

ServerCalls writes_of(const AppTrace& seen, const checkers::OutputRecord& record) {
  return calls_where(seen, [&](const ServerCall& call) {
    return is_write(call) && is_to_server_of(call, record) && shares_input(call.inputs, record);
  });
}

/// Returns the first process that ended at or after `time`, or nullptr if there is none.
const ProgramStart* first_end_after(const AppTrace& seen, Time time) {
  const auto found = std::ranges::find_if(
      seen.starts, [&](const ProgramStart& start) { return start.ended >= time; });
  return found == seen.starts.end() ? nullptr : &*found;
}

std::string call_text(const AppTrace& seen, const ServerCall& call) {
  std::string what = call.text.find(' ') == std::string::npos ? call.text : '"' + call.text + '"';
  const std::string id =
      call.inputs.size() == 1 ? seen.identity.input_ids().id_of(call.inputs.front()) : "";
  if (what.find(id) == std::string::npos) what += " for " + id;

  if (call.kind == nullptr)
    return fmt::format("received the input {}, which {}", what,
                       call.error.empty() ? "succeeded" : call.error);
  if (!call.error.empty())
    return fmt::format("sent {} to {}, and received {}", what, call.server, call.error);
  if (!call.has_left) return fmt::format("was about to send {} to {}", what, call.server);
  return fmt::format("sent {} to {}{}", what, call.server,
                     call.responded ? "" : ", and received no response");
}

}  // namespace

std::optional<WriteAttempt> last_attempt_at(const AppTrace& seen,
                                            const checkers::OutputRecord& record) {
  using enum WriteAttempt::End;
  const ServerCalls usual = calls_where(seen, [&](const ServerCall& call) {
    return is_write(call) && is_to_server_of(call, record) && call.has_taken_effect &&
           !call.is_idle;
  });
  const ServerCalls writes = writes_of(seen, record);
  if (usual.empty() && writes.empty()) return std::nullopt;

  const ServerCall& example = usual.empty() ? *writes.back() : *usual.back();
  WriteAttempt attempt;
  attempt.missing_step = example.kind == &request_kinds::sql_commit
                             ? "COMMIT"
                             : "its " + example.text.substr(0, example.text.find(' '));
  if (writes.empty()) return attempt;

  const ServerCall& last = *writes.back();
  const bool has_both = last.kind == &request_kinds::sql_commit && writes.size() >= 2;
  attempt.calls.assign(writes.end() - (has_both ? 2 : 1), writes.end());
  attempt.end = unfinished;
  if (!last.error.empty()) attempt.end = failed;
  if (last.has_taken_effect) attempt.end = acknowledged;
  return attempt;
}

std::optional<Explanation> explain_lost_request(const AppTrace& seen,
                                                const checkers::OutputRecord& record) {
  const FedRecord* source = source_of(seen, record);
  if (source == nullptr || !source->receipt.queue.empty() || record.inputs.empty())
    return std::nullopt;

  // The brokers may have lost records that they had acknowledged.
  Explanation explanation{.witness = sends_of(seen, record)};
  if (std::ranges::any_of(explanation.witness, &Exchange::is_acknowledged)) return std::nullopt;

  explanation.calls =
      calls_where(seen, [&](const ServerCall& call) { return shares_input(call.inputs, record); });
  const auto request = std::ranges::find(explanation.calls, nullptr, &ServerCall::kind);
  const ProgramStart* ended = first_end_after(
      seen, request != explanation.calls.end() ? (*request)->sent : source->written);
  const std::string id = seen.identity.input_ids().id_of(record.inputs.front());
  const std::string then =
      ended != nullptr ? how_it_ended(*ended) + " before it had written it" : "never wrote it";
  const std::string missing = fmt::format("{} to {}", then, channels_text({record.topic}));

  const auto stored = std::ranges::find_if(explanation.calls, [&](const ServerCall* call) {
    return is_write(*call) && call->has_taken_effect && !is_to_server_of(*call, record);
  });
  const auto other = std::ranges::find_if(seen.output, [&](const checkers::OutputRecord& one) {
    return one.topic != record.topic && shares_input(one.inputs, record);
  });

  // An outbox relay deletes or marks rows by its own row numbers, so these writes are matched by
  // time rather than by input id.
  const ServerCalls marks = calls_where(seen, [&](const ServerCall& call) {
    const bool is_before_end = &seen.starts[call.start] == ended && call.sent >= source->written;
    return is_before_end && is_write(call) && call.has_taken_effect && !call.is_idle;
  });
  if (request == explanation.calls.end() && !marks.empty()) {
    return Explanation{fmt::format("it changed {} after {} had arrived, and {}",
                                   marks.back()->server, id, missing),
                       mistakes::early_mark.id,
                       explanation.witness,
                       {marks.back()}};
  }

  const bool is_http_request = request != explanation.calls.end() && (*request)->server.empty();
  if (is_http_request && (stored != explanation.calls.end() || other != seen.output.end())) {
    const std::string where =
        stored != explanation.calls.end() ? (*stored)->server : channels_text({other->topic});
    explanation.text = fmt::format("it wrote {} to {}, and {}", id, where, missing);
    explanation.mistake = mistakes::dual_write.id;
  } else if (is_http_request && (*request)->has_taken_effect) {
    explanation.text = fmt::format("it confirmed the request {}, and {}", id, missing);
    explanation.mistake = mistakes::early_confirmation.id;
  } else {
    explanation.text = fmt::format("{} was a part of its input, and it {}", id, missing);
  }
  return explanation;
}

std::optional<Explanation> explain_repeated_call(const AppTrace& seen,
                                                 const checkers::OutputRecord& record) {
  const auto copies = std::ranges::count_if(
      seen.input, [&](const FedRecord& input) { return shares_input(input.inputs, record); });
  if (copies > 1 && record.inputs.size() == 1) {
    return Explanation{fmt::format("its input had {} twice, and it processed both",
                                   seen.identity.input_ids().id_of(record.inputs.front())),
                       mistakes::duplicate_input.id};
  }

  ServerCalls writes = writes_of(seen, record);
  // Keep only the writes that took effect, or that were sent and got no response.
  std::erase_if(writes, [](const ServerCall* call) {
    return !call->has_taken_effect && (call->responded || !call->has_left);
  });
  if (writes.size() < 2) return std::nullopt;

  const ServerCall& first = *writes.front();
  const ProgramStart& start = seen.starts[first.start];
  std::string between =
      first.error.empty() ? "received the same input again" : "got " + first.error;
  if (!first.responded) between = "received no response";
  if (start.ended && start.ended <= writes.back()->sent)
    between =
        how_it_ended(start) + (seen.commits.empty() ? "" : " before it had committed its input");

  const std::string id = seen.identity.input_ids().id_of(record.inputs.front());
  return Explanation{
      fmt::format("it wrote {} to {}, {}, and wrote it again", id, first.server, between),
      (is_http(*first.kind) ? mistakes::no_idempotency_key : mistakes::write_not_idempotent).id,
      fetches_of(seen, source_of(seen, record)),
      {&first, writes.back()}};
}

reports::Operation operation_of(const AppTrace& seen, const ServerCall& call) {
  return {.lane = seen.starts[call.start].node,
          .begin = call.sent,
          .end = call.responded.value_or(call.sent),
          .text = call_text(seen, call),
          .outcome = call.responded && call.error.empty() ? checkers::Outcome::ok
                                                          : checkers::Outcome::indefinite,
          .writes = is_write(call),
          .gist = call.text.substr(0, call.text.find(' '))};
}

}  // namespace faultline::harness
