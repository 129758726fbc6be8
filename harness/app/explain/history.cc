#include "harness/app/explain/history.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/app/records/channel.h"

namespace faultline::harness {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;

bool contains(const std::vector<std::size_t>& inputs, std::optional<std::size_t> input) {
  return input && std::ranges::count(inputs, *input) > 0;
}

/// Returns what a step's text says about a request without a success.
std::string without_success(bool has_left, bool has_response, std::string_view error) {
  if (!has_left && !has_response) return " (not sent)";
  return has_response ? fmt::format(", and received {}", error) : ", without a response";
}

class StepFinder {
 public:
  StepFinder(const AppTrace& trace, const FollowedRecord& followed, const FedRecord* source,
             const Attribution& attribution)
      : trace_(trace),
        record_(followed.record),
        input_(followed.input),
        source_(source),
        attribution_(attribution) {}

  std::vector<Step> find() && {
    for (const Exchange& exchange : wire_of(trace_).exchanges) add_exchange(exchange);
    add_resets();
    add_moves();
    for (const ServerCall& call : trace_.calls) add_call(call);
    add_printed_lines();
    add_confirmation();
    add_ends();

    std::multimap<Time, Step> by_time;  // Steps of one instant keep their order.
    for (Step& step : steps_) by_time.emplace(step.at, std::move(step));
    steps_.clear();
    for (auto& [at, step] : by_time) steps_.push_back(std::move(step));
    return std::move(steps_);
  }

 private:
  /// The record's last write in a transaction that is still open.
  struct OpenTransaction {
    Step::Kind outcome;  // What the record's step is, if the transaction commits.
    std::string statement;
  };

  void add(Step::Kind kind, Time at, const Exchange& exchange, std::string text,
           bool is_known = true) {
    steps_.push_back({.kind = kind,
                      .at = at,
                      .start = exchange.start,
                      .text = std::move(text),
                      .exchange = &exchange,
                      .is_known = is_known});
  }

  static std::string suffix_of(const Exchange& exchange) {
    return exchange.is_acknowledged()
               ? ""
               : without_success(exchange.has_left, exchange.responded.has_value(),
                                 to_string(exchange.error));
  }

  void add_exchange(const Exchange& exchange) {
    if (exchange.api == ApiKey::produce) return add_send(exchange);
    if (exchange.api == ApiKey::end_txn) return add_end_of_transaction(exchange);

    const OffsetSpan* span = source_ == nullptr ? nullptr : span_past(exchange, *source_);
    if (span == nullptr) return;
    if (exchange.api == ApiKey::fetch && exchange.is_acknowledged()) {
      is_committed_ = false;
      add(Step::Kind::received, *exchange.responded, exchange, "fetched it");
    }
    if (!exchange.is_commit() || is_committed_ || !may_have_taken_effect(exchange)) return;

    // Offsets in a transaction count only if it commits.
    const Exchange* decides =
        exchange.api == ApiKey::offset_commit ? &exchange : end_of_transaction(trace_, exchange);
    if (decides == nullptr || (decides != &exchange && !decides->commits) ||
        !may_have_taken_effect(*decides))
      return;
    is_committed_ = decides->was_carried_out;
    add(Step::Kind::committed, decides->sent + (decides == &exchange ? 0ns : 1ns), exchange,
        fmt::format("committed offset {}{}", span->end, suffix_of(*decides)),
        decides->is_acknowledged());
  }

  static bool may_have_taken_effect(const Exchange& exchange) {
    return exchange.was_carried_out || (exchange.has_left && !exchange.responded);
  }

  bool is_own(const checkers::OutputRecord& sent) const {
    if (!record_.topic.empty() && sent.topic != record_.topic) return false;
    if (is_sent_in_other_form_) return contains(sent.inputs, input_);
    // Under last-value the id is only the value, which other keys may have too.
    return sent.id == record_.id && (!trace_.identity.is_last_value() || sent.key == record_.key);
  }

  void add_send(const Exchange& send) {
    const auto found = std::ranges::find_if(send.batches, [this](const ProducedBatch& batch) {
      return std::ranges::any_of(batch.records, [this](const auto& one) { return is_own(one); });
    });
    const ProducedBatch* own = found == send.batches.end() ? nullptr : &*found;
    const auto other = std::ranges::find_if(send.batches, [&](const ProducedBatch& batch) {
      return topic_in(batch.partition) != record_.topic && send.has_acknowledged(batch) &&
             std::ranges::any_of(batch.records,
                                 [&](const auto& one) { return contains(one.inputs, input_); });
    });
    if (own == nullptr && other != send.batches.end())
      add(Step::Kind::stored, send.sent, send, "sent it to " + other->partition);
    if (own == nullptr) return;

    const bool is_known = send.has_left && send.has_acknowledged(*own);
    Step::Kind kind = send.traits.is_transactional ? Step::Kind::staged : Step::Kind::written;
    if (!is_known && !send.was_carried_out) kind = Step::Kind::failed;
    if (send.traits.is_transactional) producers_in_transaction_[send.start] = kind;
    add(kind, send.sent, send,
        fmt::format("sent it to {}{}", own->partition,
                    is_known ? ""
                             : without_success(send.has_left, send.responded.has_value(),
                                               to_string(own->error))),
        is_known);
  }

  void add_end_of_transaction(const Exchange& end) {
    const auto open = producers_in_transaction_.find(end.start);
    if (open == producers_in_transaction_.end()) return;

    // The commit of a transaction does not write a record whose send has failed.
    Step::Kind kind = end.commits ? Step::Kind::failed : Step::Kind::aborted;
    if (end.commits && end.was_carried_out && open->second == Step::Kind::staged)
      kind = Step::Kind::written;
    add(kind, end.sent, end,
        fmt::format("{} the transaction{}", end.commits ? "committed" : "aborted", suffix_of(end)),
        end.is_acknowledged());
    if (end.was_carried_out) producers_in_transaction_.erase(open);
  }

  void add_resets() {
    for (const OffsetReset& reset : wire_of(trace_).resets) {
      if (source_ != nullptr && reset.partition == source_->receipt.queue &&
          reset.offset > source_->receipt.position)
        add(Step::Kind::skipped, reset.lookup->sent, *reset.lookup,
            fmt::format("found no offset, and began at {}", reset.offset));
    }
  }

  void add_moves() {
    const QueueLog* log = queue_log_of(trace_, source_);
    if (log == nullptr) return;
    for (const QueueMove& move :
         log->messages[static_cast<std::size_t>(source_->receipt.position)].moves) {
      const ServerCall* call = move.call ? &trace_.calls[*move.call] : nullptr;
      auto [kind, text] = meaning_of(move.event, *log);
      const bool is_known = call == nullptr || call->responded.has_value();
      if (!is_known)
        text += move.is_delivery() ? ", but did not get to see it" : ", without a response";
      steps_.push_back({.kind = kind,
                        .at = call != nullptr && !move.is_delivery() ? call->sent : move.at,
                        .start = kind == Step::Kind::dropped ? start_at(move.at) : move.start,
                        .text = std::move(text),
                        .call = call,
                        .is_known = is_known,
                        .move = &move});
    }
  }

  static std::pair<Step::Kind, std::string> meaning_of(const QueueEvent& event,
                                                       const QueueLog& log) {
    using enum QueueEvent::Kind;
    const std::string how = event.verb + (event.is_cumulative ? " for a later message" : "");
    switch (event.kind) {
      case parked: return {Step::Kind::stored, fmt::format("kept it with {} {}", how, event.name)};
      case acknowledged: return {Step::Kind::committed, "acknowledged it with " + how};
      case rejected: return {Step::Kind::committed, "dropped it with " + how};
      case requeued: return {Step::Kind::returned, "sent it back with " + how};
      case released:
        return {Step::Kind::returned, fmt::format("{} took it back: {}", log.server, event.verb)};
      case gone: return {Step::Kind::dropped, log.server + " was not going to deliver it"};
      default: return {Step::Kind::received, "received it with " + event.verb};
    }
  }

  // If a command reads the output, any server may have it.
  bool is_to_output(const ServerCall& call) const {
    const IoChannel output(record_.topic);
    if (output.kind != IoChannel::Kind::server) return output.kind == IoChannel::Kind::command;
    if (call.server.substr(0, call.server.rfind('-')) != output.prefix) return false;

    // The output of a mock server is its calls that begin with a path, or with a method.
    const std::string_view line = call.request_line.empty() ? call.text : call.request_line;
    return !is_http(*call.kind) || call.protocol == Protocol::opensearch ||
           line.starts_with(output.text) ||
           line.substr(line.find(' ') + 1).starts_with(output.text);
  }

  void add(Step::Kind kind, const ServerCall& call, std::string statement = {}) {
    const bool is_known = call.responded && call.error.empty();
    std::string text = call.text + (call.data.empty() ? "" : " with " + call.data);
    if (call.kind == &request_kinds::tcp) text = "sent it to " + call.server;
    if (call.is_one_way) text += ", without a confirm";
    if (!is_known) text += without_success(call.has_left, call.responded.has_value(), call.error);
    steps_.push_back({.kind = kind,
                      .at = call.sent,
                      .start = call.start,
                      .text = std::move(text),
                      .call = &call,
                      .statement = std::move(statement),
                      .is_known = is_known});
  }

  void add_request(const ServerCall& request) {
    const bool is_to_program = request.server.empty();
    const std::size_t start = is_to_program ? request.start : start_at(request.sent);
    steps_.push_back(
        {.kind = Step::Kind::received,
         .at = request.sent,
         .start = start,
         .text = is_to_program ? "received " + request.text : "was given it in " + request.server,
         .call = &request});
    if (is_to_program && request.has_taken_effect)
      steps_.push_back({.kind = Step::Kind::committed,
                        .at = *request.responded,
                        .start = start,
                        .text = "responded with a success",
                        .call = &request});
  }

  void add_call(const ServerCall& call) {
    if (call.kind == nullptr) return contains(call.inputs, input_) ? add_request(call) : void();
    if (call.handles_input) return;  // See add_moves().

    const bool names_it = contains(call.inputs, input_) || attribution_.is_for(call, input_);
    const auto open = transactions_.find(call.transaction);
    if (is_commit(call.kind) && open != transactions_.end()) {
      add_write(call, open->second.outcome, open->second.statement);
      return;
    }

    const bool is_write = call.is_write();
    const bool is_returned = contains(call.returned, input_) && !names_it;
    if (is_returned) readers_.insert(call.start);
    if (contains(call.failed_inputs, input_)) {
      if (!is_to_output(call)) return;
      add(Step::Kind::failed, call, statement_of(call));
      steps_.back().text = fmt::format("{}, whose item got {}", call.text, call.item_error);
      steps_.back().is_of_item = true;
    } else if (is_write && names_it) {
      add_write(call, is_to_output(call) ? Step::Kind::written : Step::Kind::stored,
                statement_of(call));
    } else if (is_write && call.has_changed_data && (is_returned || call.inputs.empty()) &&
               call.kind != &request_kinds::tcp && readers_.erase(call.start) > 0) {
      add_write(call, Step::Kind::marked, statement_of(call));
    } else if (is_returned) {
      add(Step::Kind::read_back, call);
    }
  }

  void add_write(const ServerCall& call, Step::Kind outcome, const std::string& statement) {
    const bool is_accepted = call.responded && call.error.empty();
    const bool needs_commit = !call.has_taken_effect && (is_accepted || call.has_changed_data);
    if (needs_commit) {
      // A write to the output outranks the other statements of its transaction.
      const auto [open, is_new] = transactions_.try_emplace(call.transaction, outcome, statement);
      if (outcome == Step::Kind::written) open->second = {outcome, statement};
    }

    if (outcome == Step::Kind::written) {
      const Step::Kind unfinished = needs_commit ? Step::Kind::staged : Step::Kind::failed;
      return add(call.has_taken_effect ? outcome : unfinished, call, statement);
    }
    // Another write counts when it takes effect. In a transaction, its statement says the most.
    if (needs_commit) pending_.emplace(call.transaction, &call);
    if (!call.has_taken_effect) return;
    const auto [begin, end] = pending_.equal_range(call.transaction);
    for (auto earlier = begin; earlier != end; ++earlier) add(outcome, *earlier->second, statement);
    add(outcome, call, statement);
  }

  std::size_t start_at(Time at) const {
    const auto later = std::ranges::upper_bound(trace_.starts, at, {}, &ProgramStart::began);
    return static_cast<std::size_t>(std::max<std::ptrdiff_t>(later - trace_.starts.begin() - 1, 0));
  }

  // A printed line does not show its process, which is the last one that has received the input.
  void add_printed_lines() {
    if (!record_.topic.empty()) return;
    for (std::size_t index = 0; index < trace_.output.size(); ++index) {
      if (trace_.output[index] != record_) continue;
      Step printed{Step::Kind::written, trace_.output_times[index], 0, "printed it"};
      printed.start = start_at(printed.at);
      for (const Step& step : steps_) {
        if (step.kind == Step::Kind::received && step.at <= printed.at) printed.start = step.start;
      }
      steps_.push_back(printed);
    }
  }

  void add_confirmation() {
    const auto confirmed = trace_.first_confirmations.find(record_.id);
    if (confirmed == trace_.first_confirmations.end()) return;
    const auto [at, start] = confirmed->second;
    steps_.push_back({Step::Kind::committed, at, start, "logged it as confirmed"});
  }

  void add_ends() {
    std::set<std::size_t> holders;
    for (const Step& step : steps_) holders.insert(step.start);
    for (const std::size_t index : holders) {
      const ProgramStart& start = trace_.starts[index];
      if (start.ended)
        steps_.push_back({Step::Kind::ended, *start.ended, index, how_it_ended(start)});
    }
  }

  const AppTrace& trace_;
  const checkers::OutputRecord& record_;
  const std::optional<std::size_t> input_;
  const FedRecord* const source_;
  const Attribution& attribution_;
  // A baseline logs its sends before it is known which of their parts change from run to run.
  const bool is_sent_in_other_form_ = std::ranges::count(trace_.output, record_) > 0 &&
                                      sends_of(trace_, record_).empty();

  std::vector<Step> steps_;
  bool is_committed_ = false;  // Later commits pass the record too, and say nothing new.
  std::map<std::size_t, Step::Kind>
      producers_in_transaction_;                         // The step of each process's last send.
  std::map<std::size_t, OpenTransaction> transactions_;  // The key is ServerCall::transaction.
  std::multimap<std::size_t, const ServerCall*> pending_;
  std::set<std::size_t> readers_;  // The processes that have read the record back.
};

constexpr std::size_t steps_at_each_end = 6;

/// Adds the texts of the steps, without repetitions and without the middle of a long list.
void add_texts(std::vector<std::string>& texts, std::span<const Step> steps) {
  std::vector<std::string> all;
  for (auto step = steps.begin(); step != steps.end();) {
    const auto other =
        std::find_if(step, steps.end(), [&](const Step& one) { return one.text != step->text; });
    all.push_back(other - step > 2 ? fmt::format("{} times: {}", other - step, step->text)
                                   : step->text);
    step = other - step > 2 ? other : step + 1;
  }

  for (std::size_t index = 0; index < all.size(); ++index) {
    const std::size_t left = all.size() - index;
    if (index == steps_at_each_end && left > steps_at_each_end + 1) {
      texts.push_back(fmt::format("... {} more steps", left - steps_at_each_end));
      index = all.size() - steps_at_each_end;
    }
    texts.push_back(all[index]);
  }
}

}  // namespace

bool Step::is_in_doubt() const {
  if (kind != Step::Kind::failed) return false;
  return exchange != nullptr ? exchange->has_left && !exchange->responded
                             : call->has_left && !call->responded;
}

History::History(const AppTrace& trace, const FollowedRecord& followed,
                 const Attribution& attribution)
    : trace_(&trace) {
  // If different input records have the id, nothing shows which one the record is made from.
  for (const FedRecord& fed : trace.input) {
    if (!contains(fed.inputs, followed.input)) continue;
    if (source_ == nullptr) source_ = &fed;
    if (source_->value == fed.value) continue;
    source_ = nullptr;
    break;
  }
  steps_ = StepFinder(trace, followed, source_, attribution).find();
}

const Step* History::first(Step::Kind kind, Time from) const {
  const auto found = std::ranges::find_if(
      steps_, [&](const Step& step) { return step.kind == kind && step.at >= from; });
  return found == steps_.end() ? nullptr : &*found;
}

const Step* History::last(Step::Kind kind, Time until) const {
  const auto found = std::find_if(steps_.rbegin(), steps_.rend(), [&](const Step& step) {
    return step.kind == kind && step.at <= until;
  });
  return found == steps_.rend() ? nullptr : &*found;
}

const Step* History::end_of(std::size_t start) const {
  const auto found = std::ranges::find_if(steps_, [&](const Step& step) {
    return step.kind == Step::Kind::ended && step.start == start;
  });
  return found == steps_.end() ? nullptr : &*found;
}

void History::narrow_to(const std::string& statement) {
  for (Step& step : steps_) {
    if (step.kind == Step::Kind::written && step.statement != statement)
      step.kind = Step::Kind::stored;
  }
}

const QueueLog* queue_log_of(const AppTrace& trace, const FedRecord* input) {
  if (input == nullptr || input->is_request() || input->has_offset()) return nullptr;
  for (const QueueLog* log : queue_logs_of(trace)) {
    if (log->server == IoChannel(input->receipt.queue).prefix + "-0") return log;
  }
  return nullptr;
}

reports::RecordHistory side_by_side(std::string record, const History& baseline,
                                    const History& run) {
  const auto is_same = [](const Step& one, const Step& other) {
    return one.kind == other.kind && one.is_known == other.is_known;
  };
  const auto differs = std::ranges::mismatch(baseline.steps(), run.steps(), is_same).in1;
  const auto same = static_cast<std::size_t>(differs - baseline.steps().begin());

  reports::RecordHistory history{std::move(record), {}, {}};
  add_texts(history.baseline, std::span(baseline.steps()).first(same));
  add_texts(history.run, std::span(run.steps()).first(same));
  const std::size_t rows = std::max(history.baseline.size(), history.run.size());
  history.baseline.resize(rows);
  history.run.resize(rows);
  history.first_difference = static_cast<std::uint32_t>(rows);
  add_texts(history.baseline, std::span(baseline.steps()).subspan(same));
  add_texts(history.run, std::span(run.steps()).subspan(same));
  return history;
}

}  // namespace faultline::harness
