// The steps that a program's requests to the brokers show (trace/server_log.h).

#include <fmt/format.h>

#include <algorithm>
#include "app/servers/kafka/exchanges.h"
#include "app/servers/kafka/library_errors.h"
#include "app/trace/trace_view.h"
#include "harness/systems/kafka/error_table.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using protocol::ApiKey;
using protocol::ErrorCode;
using Action = Step::Action;

// Each search for a record's input scans the whole input.
constexpr std::size_t records_examined_max = 1000;

/// Returns whether the error of the request is fatal for a client. A producer without transactions
/// loses only the refused batch.
bool ends_client(const Exchange& exchange) {
  if (exchange.error == ErrorCode::none) return false;
  return std::ranges::any_of(error_rules(), [&](const ErrorRule& rule) {
    return rule.api == exchange.api && rule.code == exchange.error &&
           rule.reaction == ClientReaction::ends &&
           (exchange.traits.is_transactional ||
            !std::ranges::contains(rule.causes, ErrorCause::no_transaction));
  });
}

/// Returns false if the program sends records, but each only after it has committed its input.
bool writes_before_commits(TraceView<const InputTrace, const WireTrace> trace) {
  std::map<std::string, std::int64_t> committed;
  std::size_t examined = 0;
  for (const Exchange& exchange : wire_of(trace.wire()).exchanges) {
    for (const OffsetSpan& span : exchange.offsets) {
      if (exchange.is_commit()) committed[span.partition] = span.end;
    }
    for (const ProducedBatch& batch : exchange.batches) {
      if (batch.records.empty() || ++examined > records_examined_max) continue;
      const FedRecord* source = trace.inputs().source_of(batch.records.front());
      if (source != nullptr && source->receipt.position >= committed[source->receipt.queue])
        return true;
    }
  }
  return examined == 0;
}

Step step_of(Action action, const Exchange& exchange, std::string text, Traits traits = {}) {
  return {.action = action,
          .at = exchange.sent,
          .start = exchange.start,
          .text = std::move(text),
          .traits = traits,
          .responded = exchange.responded,
          .request = &exchange,
          .kind = &kafka_kind()};
}

/// Gives the step the outcome of `exchange`, or of one batch of it.
Step with_outcome(Step step, const Exchange& exchange, ErrorCode error) {
  const auto [outcome, suffix] =
      outcome_of(exchange.has_left, exchange.responded || (exchange.has_left && exchange.acks == 0),
                 error == ErrorCode::none ? "" : to_string(error));
  step.outcome = outcome;
  step.text += suffix;
  return step;
}

void add_violation(const std::optional<Explanation>& found, Time at, Traits traits, Steps& steps) {
  if (!found) return;
  steps.push_back({.action = Action::violated,
                   .at = at,
                   .text = found->text,
                   .traits = traits,
                   .request = found->witness.back(),
                   .kind = &kafka_kind(),
                   .fix = found->fix});
}

class KafkaSteps {
 public:
  KafkaSteps(const AppTrace& trace, const FollowedRecord& followed, const FedRecord* source,
             Steps& steps)
      : trace_(trace),
        wire_(wire_of(trace)),
        record_(followed.record),
        input_(followed.input),
        source_(source),
        steps_(steps) {}

  void add_all() {
    for (const Exchange& exchange : wire_.exchanges) {
      if (exchange.api == ApiKey::produce) add_send(exchange);
      if (exchange.api == ApiKey::end_txn) add_end_of_transaction(exchange);
      const OffsetSpan* span = source_ == nullptr ? nullptr : span_past(exchange, *source_);
      if (span == nullptr) continue;

      const bool is_fetch = exchange.api == ApiKey::fetch && exchange.is_acknowledged();
      if (concerns_truncated_record(exchange)) {
        if (is_fetch) add_fetch_of_truncated(exchange);
        continue;
      }
      if (is_fetch) add_fetch(exchange);
      if (exchange.is_commit()) add_commit(exchange, *span);
      if (exchange.api == ApiKey::delete_records) add_deletion(exchange, *span);
    }

    for (const OffsetReset& reset : wire_.resets) {
      if (source_ != nullptr && !is_deleted_before(*reset.lookup) &&
          reset.partition == source_->receipt.queue && reset.offset > source_->receipt.position)
        steps_.push_back(step_of(Action::skipped, *reset.lookup,
                                 fmt::format("found no offset, and began at {}", reset.offset)));
    }

    if (sends_.empty()) return;
    add_violation(find_library_error(trace_), {}, {}, steps_);
    add_violation(find_error_in_send(trace_, *sends_.back(), record_, "{it}"), {},
                  {Trait::of_record}, steps_);
  }

 private:
  bool is_deleted_before(const Exchange& other) const { return deleted_ && *deleted_ < other.sent; }

  void add_fetch(const Exchange& fetch) {
    Step& step =
        steps_.emplace_back(step_of(Action::received, fetch, "fetched it", {Trait::offset}));
    step.at = *fetch.responded;
    if (last_fetch_ != nullptr) {
      step.traits
          .add(Trait::reassigned, last_fetch_->start != fetch.start ||
                                      find_rejoin(trace_, *last_fetch_, fetch) != nullptr)
          .add(Trait::new_group, has_changed_group(last_fetch_->start, fetch.start));
    }
    last_fetch_ = &fetch;
    is_committed_ = false;
  }

  /// An unclean election may have given the input the offset of a record that the brokers lost.
  bool concerns_truncated_record(const Exchange& exchange) const {
    const auto found = wire_.truncations.find({source_->receipt.queue, source_->receipt.position});
    return found != wire_.truncations.end() && !source_->is_truncated &&
           exchange.responded.value_or(exchange.sent) < std::min(found->second, source_->written);
  }

  void add_fetch_of_truncated(const Exchange& fetch) {
    Step& step = steps_.emplace_back(step_of(
        Action::skipped, fetch, "fetched an older record at its offset", {Trait::other_value}));
    step.at = *fetch.responded;
  }

  bool has_changed_group(std::size_t first, std::size_t second) const {
    if (!wire_.groups.contains(first) || !wire_.groups.contains(second)) return false;
    return std::ranges::none_of(wire_.groups.at(first), [&](const std::string& group) {
      return wire_.groups.at(second).contains(group);
    });
  }

  static bool may_have_taken_effect(const Exchange& exchange) {
    return exchange.was_carried_out || (exchange.has_left && !exchange.responded);
  }

  void add_commit(const Exchange& commit, const OffsetSpan& span) {
    // Later commits pass the record too, and say nothing new.
    if (is_committed_ || !may_have_taken_effect(commit)) return;
    // Offsets in a transaction count only if it commits.
    const bool is_alone = commit.api == ApiKey::offset_commit;
    const Exchange* decides = is_alone ? &commit : end_of_transaction(trace_, commit);
    if (decides == nullptr || (!is_alone && !decides->commits) || !may_have_taken_effect(*decides))
      return;
    is_committed_ = decides->was_carried_out;

    Step& step = steps_.emplace_back(
        with_outcome(step_of(Action::committed, commit,
                             fmt::format("committed offset {}", span.end), {Trait::offset}),
                     *decides, decides->error));
    step.at = decides->sent + (is_alone ? 0ns : 1ns);
    step.phrase = "committed " + offsets_text({span});

    const auto next = std::ranges::find_if(wire_.exchanges, [&](const Exchange& one) {
      return one.start == commit.start && one.sent > step.at && one.api != ApiKey::fetch;
    });
    const auto is_followed_by = [&](ApiKey api) {
      return next != wire_.exchanges.end() && next->api == api;
    };
    // The run has measured a period of the commits, and there are far fewer than records.
    const bool is_timed =
        trace_.timing.commit_lead && 2 * trace_.commits.size() < trace_.input.size();
    step.traits.add(Trait::transactional, !is_alone)
        .add(Trait::closing, is_followed_by(ApiKey::leave_group))
        .add(Trait::at_rebalance, is_followed_by(ApiKey::join_group))
        .add(Trait::overtaken,
             span.end > source_->receipt.position + 1 && has_written_later_record(commit))
        .add(Trait::on_timer, is_timed && writes_before_commits(trace_));
  }

  /// A deletion counts as the commit of the input, unless that has come first.
  void add_deletion(const Exchange& deletion, const OffsetSpan& span) {
    if (deleted_ || !deletion.has_left) return;
    const bool was_read = std::ranges::any_of(steps_, [&](const Step& one) {
      return one.action == Action::received && one.start == deletion.start;
    });
    Step step = step_of(is_committed_ ? Action::marked : Action::committed, deletion,
                        "deleted it with DeleteRecords",
                        Traits{Trait::offset}.add(Trait::blind, !was_read));
    step.phrase = "deleted the records before " + offsets_text({span});
    // A partition with an error has no span.
    steps_.push_back(with_outcome(step, deletion, ErrorCode::none));
    if (!deletion.was_carried_out && !deletion.responded) return;
    deleted_ = deletion.sent;
    is_committed_ = true;
  }

  /// Returns whether the commit covers a later record of the partition that was finished by then.
  bool has_written_later_record(const Exchange& commit) const {
    const auto is_done = [&](const auto& request) {
      return request.responded && *request.responded <= commit.sent;
    };
    // A client has a queue for each partition, so records that it holds may leave in any order.
    std::set<std::pair<std::string_view, std::string_view>> sent;
    for (const Exchange& send : wire_.exchanges) {
      if (!is_done(send)) continue;
      for (const ProducedBatch& batch : send.batches) {
        for (const OutputRecord& one : batch.records) sent.emplace(one.id, one.topic);
      }
    }
    std::set<std::vector<std::size_t>> called_with;
    for (const ServerCall& call : trace_.calls) {
      if (call.has_taken_effect && is_done(call)) called_with.insert(call.inputs);
    }

    for (std::size_t index = 0; index < std::min(trace_.output.size(), records_examined_max);
         ++index) {
      const OutputRecord& other = trace_.output[index];
      const bool is_finished = other.topic.empty() ? trace_.output_times[index] <= commit.sent
                                                   : sent.contains({other.id, other.topic}) ||
                                                         called_with.contains(other.inputs);
      const FedRecord* later = is_finished ? trace_.source_of(other) : nullptr;
      if (later != nullptr && later->receipt.queue == source_->receipt.queue &&
          later->receipt.position > source_->receipt.position &&
          span_past(commit, *later) != nullptr)
        return true;
    }
    return false;
  }

  bool has_input(const OutputRecord& sent) const {
    return input_ && std::ranges::count(sent.inputs, *input_) > 0;
  }

  bool is_own(const OutputRecord& sent) const {
    if (!record_.topic.empty() && sent.topic != record_.topic) return false;
    if (is_sent_in_other_form_) return has_input(sent);
    // Under last-value the id is only the value, which other keys may have too.
    return sent.id == record_.id && (!trace_.identity.is_last_value() || sent.key == record_.key);
  }

  void add_send(const Exchange& send) {
    const auto own = std::ranges::find_if(send.batches, [this](const ProducedBatch& batch) {
      return std::ranges::any_of(batch.records, [this](const auto& one) { return is_own(one); });
    });
    if (own != send.batches.end()) return add_own_send(send, *own);

    const auto other = std::ranges::find_if(send.batches, [&](const ProducedBatch& batch) {
      return topic_in(batch.partition) != record_.topic && send.has_acknowledged(batch) &&
             std::ranges::any_of(batch.records, [this](const auto& one) { return has_input(one); });
    });
    if (other == send.batches.end()) return;
    steps_.emplace_back(step_of(Action::stored, send, "sent it to " + other->partition)).phrase =
        "wrote {it} to another topic";
  }

  void add_own_send(const Exchange& send, const ProducedBatch& batch) {
    Step& step = steps_.emplace_back(
        with_outcome(step_of(send.traits.is_transactional ? Action::staged : Action::written, send,
                             "sent it to " + batch.partition, {Trait::buffered}),
                     send, batch.error));
    if (step.outcome != Step::Outcome::succeeded && !send.was_carried_out)
      step.action = Action::failed;
    if (send.traits.is_transactional) in_transaction_[send.start] = step.action;

    step.phrase = fmt::format("sent {} to {} with acks={}", quoted_bytes(record_.id),
                              batch.partition, send.acks);
    if (batch.producer_id >= 0)
      step.identity = fmt::format("{} {} {}", batch.producer_id, batch.epoch, batch.sequence);
    step.traits.add(Trait::unreplicated, send.acks != -1)
        .add(Trait::one_way, send.acks == 0)
        .add(Trait::anonymous, batch.producer_id < 0)
        .add(Trait::new_session, was_epoch_raised(send, batch));
    if (batch_with(send, record_) != nullptr) sends_.push_back(&send);
  }

  /// Returns whether the client library sends the record again with a new epoch, because a broker
  /// has rejected a batch as out of order.
  bool was_epoch_raised(const Exchange& send, const ProducedBatch& batch) const {
    return std::ranges::any_of(sends_, [&](const Exchange* first) {
      const ProducedBatch& earlier = *batch_with(*first, record_);
      return earlier.producer_id == batch.producer_id && earlier.epoch != batch.epoch &&
             std::ranges::any_of(wire_.exchanges, [&](const Exchange& one) {
               return one.start == send.start && one.responded >= first->sent &&
                      one.responded <= send.sent &&
                      one.error == ErrorCode::out_of_order_sequence_number;
             });
    });
  }

  void add_end_of_transaction(const Exchange& end) {
    // A transaction can be aborted before the record's send has left the client.
    const auto open = in_transaction_.find(end.start);
    const bool holds_input =
        last_fetch_ != nullptr && last_fetch_->start == end.start && !is_committed_;
    if (open == in_transaction_.end() && (end.commits || !holds_input)) return;

    // The commit of a transaction does not write a record whose send has failed.
    Action action = end.commits ? Action::failed : Action::aborted;
    if (end.commits && end.was_carried_out && open->second == Action::staged)
      action = Action::written;
    const auto lacks_generation = [](const Exchange& one) {
      return one.api == ApiKey::txn_offset_commit && !one.has_generation;
    };
    const Traits traits =
        Traits{Trait::transactional}
            .add(Trait::with_input, wire_.traits.contains(ApiKey::txn_offset_commit))
            .add(Trait::unfenced, std::ranges::any_of(wire_.exchanges, lacks_generation));
    steps_.push_back(with_outcome(
        step_of(action, end, end.commits ? "committed the transaction" : "aborted the transaction",
                traits),
        end, end.error));
    if (end.was_carried_out) in_transaction_.erase(end.start);
  }

  const AppTrace& trace_;
  const WireLog& wire_;
  const OutputRecord& record_;
  const std::optional<std::size_t> input_;
  const FedRecord* const source_;
  // A baseline logs its sends before it is known which of their parts change from run to run.
  const bool is_sent_in_other_form_ = std::ranges::count(trace_.output, record_) > 0 &&
                                      sends_of(trace_, record_).empty();

  Steps& steps_;
  const Exchange* last_fetch_ = nullptr;
  Exchanges sends_;
  bool is_committed_ = false;
  std::optional<Time> deleted_;
  std::map<std::size_t, Action> in_transaction_;  // The step of each process's last send.
};

}  // namespace

void WireLog::add_steps(const AppTrace& trace, const FollowedRecord& followed,
                        const FedRecord* source, Steps& steps) const {
  KafkaSteps(trace, followed, source, steps).add_all();
  if (source != nullptr && shares.reads(source->receipt.queue))
    shares.add_steps(*source, trace, steps);
}

void WireLog::add_stall_steps(const AppTrace& trace, Time since, Steps& steps) const {
  const Exchange* evicted = nullptr;
  const Exchange* last_turn = nullptr;
  const Exchange* fatal = nullptr;
  for (const Exchange& one : exchanges) {
    if (one.api == ApiKey::end_txn || one.is_fetch()) last_turn = &one;
    // The client has survived an error if it sends that kind of request again. Its heartbeats go
    // on in any case.
    if (fatal != nullptr && one.start == fatal->start && one.api == fatal->api &&
        one.sent >= fatal->responded.value_or(no_deadline))
      fatal = nullptr;
    if (ends_client(one) && trace.starts[one.start].ended.value_or(trace.ended) >= trace.ended)
      fatal = &one;
    if (one.sent <= since) continue;

    if (one.api == ApiKey::leave_group)
      steps.push_back(step_of(Action::left, one, "left its group"));
    if (one.api != ApiKey::offset_commit || one.error != ErrorCode::unknown_member_id) continue;
    const bool has_rejoined = evicted != nullptr && find_rejoin(trace, *evicted, one) != nullptr;
    steps.push_back(
        step_of(Action::evicted, one, "", Traits().add(Trait::reassigned, has_rejoined)));
    evicted = &one;
  }

  const auto open = std::ranges::find_if(trace.input, [this](const FedRecord& one) {
    return !one.is_acknowledged && shares.reads(one.receipt.queue);
  });
  if (open != trace.input.end()) shares.add_stall_steps(*open, trace, steps);

  add_violation(find_library_error(trace), {}, {}, steps);
  add_violation(find_forgotten_offset_fetch(trace), {}, {Trait::of_input}, steps);
  if (last_turn != nullptr && last_turn->api == ApiKey::end_txn && !last_turn->commits &&
      last_turn->is_acknowledged())
    steps.push_back(step_of(Action::aborted, *last_turn, ""));
  if (fatal != nullptr)
    steps.push_back(step_of(Action::refused, *fatal, std::string(to_string(fatal->error))));
  if (std::ranges::count(trace.client.unread_queues, trace.disturbance.new_partition) > 0)
    steps.push_back(
        {.action = Action::unread, .text = trace.disturbance.new_partition, .kind = &kafka_kind()});
}

}  // namespace faultline::harness
