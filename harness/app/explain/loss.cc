// The cause of a lost record: the step of its history after which the program did not write it any
// more, as it does in the baseline.
#include <fmt/format.h>

#include <algorithm>

#include "harness/app/explain/cause.h"
#include "harness/app/explain/library_errors.h"
#include "harness/app/explain/mistakes.h"
#include "harness/app/explain/queue_cause.h"
#include "harness/app/records/channel.h"
#include "harness/app/records/text.h"
#include "harness/faults/words.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using protocol::ApiKey;

class LossCause {
 public:
  LossCause(const History& run, const History& baseline, const OutputRecord& record, std::string it)
      : run_(run),
        baseline_(baseline),
        seen_(run.trace()),
        record_(record),
        it_(std::move(it)),
        received_(run.last(Step::Kind::received)),
        since_(received_ != nullptr ? received_->at : Time{}),
        commit_(run.first(Step::Kind::committed, since_)),
        failed_(run.last(Step::Kind::failed)) {}

  Explanation find() const {
    if (std::optional<Explanation> of_publish = cause_of_lost_publish(run_, it_))
      return *of_publish;
    if (const Step* written = run_.last(Step::Kind::written)) return after_write(*written);
    if (std::optional<Explanation> of_library = library_error()) return *of_library;
    if (queue_log_of(seen_, run_.source()) != nullptr)
      return cause_of_lost_message(run_, baseline_, it_, missing_step());

    const Step* skipped = run_.first(Step::Kind::skipped, since_);
    if (skipped != nullptr && (commit_ == nullptr || skipped->at < commit_->at))
      return with(mistakes::reset_to_latest, nullptr,
                  "it had no committed offset, started at the end of its input, and never "
                  "processed " +
                      it_);
    if (std::optional<Explanation> of_transaction = in_transaction()) return *of_transaction;
    if (baseline_.first(Step::Kind::read_back) != nullptr && is_from_request()) return in_outbox();
    if (is_from_request()) return after_request();
    if (run_.source() != nullptr && received_ == nullptr)
      return with({}, nullptr, "it never fetched " + it_);
    return commit_ != nullptr ? after_commit() : without_commit();
  }

 private:
  static Explanation with(const mistakes::Mistake& mistake, const Step* decisive,
                          std::string text) {
    Explanation explanation{std::move(text), mistake.id};
    if (decisive != nullptr) explanation.decisive = {decisive->exchange, decisive->call};
    return explanation;
  }

  bool is_from_request() const { return run_.source() != nullptr && run_.source()->is_request(); }
  // The records of a producer with `confirms` name no topic, so the baseline says where they go.
  bool goes_to_broker() const {
    const Step* written = baseline_.first(Step::Kind::written);
    return written != nullptr && written->exchange != nullptr;
  }
  std::string output() const {
    return record_.topic.empty() && goes_to_broker() ? "a broker" : channels_text({record_.topic});
  }

  /// Returns the process's next request to the brokers after the commit, other than a Fetch.
  const Exchange* request_after_commit() const {
    const Exchanges later = exchanges_where(seen_, [&](const Exchange& one) {
      return one.start == commit_->start && one.sent > commit_->at && one.api != ApiKey::fetch;
    });
    return later.empty() ? nullptr : later.front();
  }

  bool is_followed_by(ApiKey api) const {
    const Exchange* next = request_after_commit();
    return next != nullptr && next->api == api;
  }

  /// Requires: there is a commit.
  std::string commit_text() const {
    if (commit_->exchange == nullptr) return "it confirmed " + it_;
    return "it committed " + offsets_text({*span_past(*commit_->exchange, *run_.source())});
  }

  /// Returns the step of the baseline that has written the record, for use after "before".
  std::string missing_step() const {
    const Step* written = baseline_.last(Step::Kind::written);
    const RequestKind* kind =
        written != nullptr && written->call != nullptr ? written->call->kind : nullptr;
    if (kind == &request_kinds::upload_completion) return "it had completed the upload of " + it_;
    return is_commit(kind) ? "the COMMIT of " + it_ : "it had written " + it_;
  }

  const mistakes::Mistake& ignoring_failure() const {
    if (failed_ != nullptr && failed_->is_of_item) return mistakes::ignored_item;
    return goes_to_broker() ? mistakes::ignored_error : mistakes::ignored_failure;
  }

  // --- the record was written, and is missing all the same ---

  Explanation after_write(const Step& written) const {
    const auto writes_in = [](const History& history) {
      return std::ranges::count(history.steps(), Step::Kind::written, &Step::kind);
    };
    const std::int64_t usual = goes_to_broker()
                                   ? std::ranges::count(baseline_.trace().output, record_)
                                   : writes_in(baseline_);
    if (writes_in(run_) < usual)
      return {fmt::format("it wrote {} {}, and the baseline {}", it_,
                          counted(writes_in(run_), "time"), counted(usual, "time"))};
    if (IoChannel(record_.topic).kind == IoChannel::Kind::command)
      return {
          "the cause is not known, because no request shows where the command finds its records"};

    if (written.call != nullptr) {
      const bool is_call = written.call->protocol == Protocol::http;
      return with({}, &written,
                  fmt::format("{} accepted the write of {}, {}", written.call->server, it_,
                              is_call ? "and took it for a repetition of an earlier call"
                                      : "but it is not in the output at the end"));
    }

    const Step* staged = run_.last(Step::Kind::staged, written.at);
    if (written.exchange == nullptr) return {};
    const Exchange& send = *(written.exchange->batches.empty() ? *staged : written).exchange;
    if (send.acks != -1)
      return with(
          mistakes::weak_acks, nullptr,
          fmt::format("it sent {} to {} with acks={}, so the leader did not wait for "
                      "another replica",
                      quoted_bytes(record_.id), batch_with(send, record_)->partition, send.acks));
    return find_error_in_send(seen_, send, record_, it_)
        .value_or(Explanation{"the cluster acknowledged " + it_ +
                              " with acks=all, and does not have it"});
  }

  std::optional<Explanation> library_error() const {
    const Exchanges sends = sends_of(seen_, record_);
    if (sends.empty() || failed_ == nullptr) return std::nullopt;
    if (std::optional<Explanation> error = find_library_error(seen_)) return error;
    return find_error_in_send(seen_, *sends.back(), record_, it_);
  }

  // --- the program uses Kafka's transactions ---

  std::optional<Explanation> in_transaction() const {
    const auto is_transactional = [](const Step& step) {
      return step.exchange != nullptr && step.exchange->api == ApiKey::end_txn;
    };
    if (std::ranges::none_of(baseline_.steps(), is_transactional)) return std::nullopt;

    if (commit_ != nullptr && commit_->exchange != nullptr &&
        commit_->exchange->api == ApiKey::offset_commit)
      return with(mistakes::offsets_outside, commit_,
                  fmt::format("{} outside of a transaction, and no transaction with {} was "
                              "committed",
                              commit_text(), it_));

    // A transaction can be aborted before the record's send has left the client.
    const Exchanges aborts = exchanges_where(seen_, [&](const Exchange& one) {
      return one.api == ApiKey::end_txn && !one.commits && received_ != nullptr &&
             one.start == received_->start && one.sent > since_ &&
             (commit_ == nullptr || one.sent < commit_->at);
    });
    if (!aborts.empty()) {
      Explanation explanation{"it aborted its transaction after it had fetched " + it_ +
                                  ", and did not read the input again",
                              mistakes::no_rewind.id,
                              {aborts.front()}};
      explanation.decisive.exchange = aborts.front();
      return explanation;
    }
    if (commit_ == nullptr) return std::nullopt;
    return with({}, commit_, commit_text() + " in a transaction that did not have " + it_);
  }

  // --- the input was a request ---

  // The baseline stores the record, reads it back, and only then writes it.
  Explanation in_outbox() const {
    const Step* read = run_.last(Step::Kind::read_back);
    const Step* mark = run_.first(Step::Kind::marked, read != nullptr ? read->at : Time{});
    if (mark != nullptr) {
      const Step* end = run_.end_of(mark->start);
      return with(
          mistakes::early_outbox_mark, mark,
          fmt::format("it read {} from {}, and sent {}. {}, and never read it again", it_,
                      mark->call->server, quoted_bytes(mark->call->text),
                      end != nullptr ? fmt::format("It {} before {}", end->text, missing_step())
                                     : "It did not write it to " + output()));
    }
    if (failed_ != nullptr)
      return with({}, nullptr,
                  fmt::format("each attempt to write {} failed; the last one: {}", it_,
                              one_line(failed_->text, step_bytes_quoted)));
    return with({}, nullptr,
                fmt::format("it {} {} back, and never wrote it to {}",
                            read == nullptr ? "never read" : "read", it_, output()));
  }

  Explanation after_request() const {
    const Step* end = run_.last(Step::Kind::ended);
    const std::string missing = fmt::format(
        "{} to {}", end != nullptr ? end->text + " before it had written it" : "never wrote it",
        output());

    if (const Step* stored = run_.last(Step::Kind::stored); stored != nullptr) {
      const std::string where = stored->call != nullptr ? stored->call->server : "another topic";
      return with(mistakes::dual_write, stored,
                  fmt::format("it wrote {} to {}, and {}", it_, where, missing));
    }
    if (commit_ != nullptr)
      return with(mistakes::early_confirmation, nullptr,
                  fmt::format("it confirmed the request {}, and {}", it_, missing));
    return with({}, nullptr, fmt::format("{} was a part of its input, and it {}", it_, missing));
  }

  // --- the input was committed ---

  Explanation after_commit() const {
    // A process that has exited by itself after an outage had the time to write the record.
    const ProgramStart& start = seen_.starts[commit_->start];
    const bool has_gone_on = start.exit && start.exit->succeeded() && !start.terminated &&
                             seen_.has_outage_between(since_, commit_->at);
    const Step* end = has_gone_on ? nullptr : run_.end_of(commit_->start);
    const bool has_failed_first = failed_ != nullptr && failed_->start == commit_->start &&
                                  failed_->at < commit_->at &&
                                  (end == nullptr || has_response_before_commit(*failed_));
    if (has_failed_first)
      return with(ignoring_failure(), commit_,
                  fmt::format("{}, although its write of {} had failed", commit_text(), it_));
    if (end != nullptr) return ended_after_commit(*end);

    const bool has_tried = failed_ != nullptr && failed_->start == commit_->start;
    if (has_tried)
      return with(
          ignoring_failure(), commit_,
          fmt::format("{}, and did not repeat its write of {}, which failed", commit_text(), it_));
    return without_attempt();
  }

  bool has_response_before_commit(const Step& step) const {
    const std::optional<Time> responded =
        step.exchange != nullptr ? step.exchange->responded : step.call->responded;
    return responded && *responded <= commit_->at;
  }

  // The process has committed the record and lives on, and no request shows an attempt to write it.
  Explanation without_attempt() const {
    const Step* first = run_.first(Step::Kind::received);
    const Step* earlier_end =
        first != nullptr && first->start != commit_->start ? run_.end_of(first->start) : nullptr;
    const Step* mark = run_.first(Step::Kind::stored);
    const bool is_marked =
        mark != nullptr && mark->call != nullptr && mark->start != commit_->start;
    const bool had_outage = seen_.has_outage_between(since_, commit_->at);

    if (earlier_end != nullptr && is_marked)
      return with(mistakes::early_mark, mark,
                  fmt::format("it noted {} in {}, {} before {}, and then skipped it", it_,
                              mark->call->server, earlier_end->text, missing_step()));
    if (earlier_end != nullptr && !had_outage)
      return with(mistakes::early_mark, nullptr,
                  fmt::format("it {} before {}. Its next process fetched that again, and committed "
                              "it without a write",
                              earlier_end->text, missing_step()));
    if (had_outage && earlier_end == nullptr && !record_.topic.empty())
      return with(
          ignoring_failure(), commit_,
          fmt::format(
              "{}, although no write of {} had succeeded. A server was out of reach meanwhile",
              commit_text(), it_));
    if (is_followed_by(ApiKey::join_group))
      return with(mistakes::commit_on_revoke, commit_,
                  commit_text() + " at a rebalance, and never wrote " + it_);
    return with({}, commit_, commit_text() + ", and never wrote " + it_);
  }

  Explanation ended_after_commit(const Step& end) const {
    const std::string text =
        fmt::format("{}, and {} before {}", commit_text(), end.text, missing_step());
    if (commit_->exchange == nullptr) return with(mistakes::no_flush, nullptr, text);

    const ProgramStart& start = seen_.starts[commit_->start];
    const bool is_closing = start.exit && (commit_->at >= start.terminated.value_or(no_deadline) ||
                                           is_followed_by(ApiKey::leave_group));
    if (is_closing) return with(mistakes::commit_on_close, commit_, text);
    if (failed_ == nullptr && is_followed_by(ApiKey::join_group))
      return with(mistakes::commit_on_revoke, commit_,
                  fmt::format("{} at a rebalance, and {} before {}", commit_text(), end.text,
                              missing_step()));
    if (failed_ == nullptr && has_written_later_record())
      return with(mistakes::parallel_commit, commit_, text);
    if (!goes_to_broker()) return with(mistakes::early_commit, commit_, text);
    return with(commits_on_timer() ? mistakes::timed_commit : mistakes::no_flush, commit_, text);
  }

  /// Returns whether the commit covers a later record of the partition that was finished by then.
  bool has_written_later_record() const {
    const Receipt& own = run_.source()->receipt;
    for (std::size_t index = 0; index < std::min(seen_.output.size(), records_examined_max);
         ++index) {
      const FedRecord* later = source_of(seen_, seen_.output[index]);
      if (later != nullptr && later->receipt.queue == own.queue &&
          later->receipt.position > own.position &&
          span_past(*commit_->exchange, *later) != nullptr && was_written_before_commit(index))
        return true;
    }
    return false;
  }

  // A client has a queue for each partition, so records that it still holds may leave in any order.
  bool was_written_before_commit(std::size_t index) const {
    const OutputRecord& other = seen_.output[index];
    if (other.topic.empty()) return seen_.output_times[index] <= commit_->at;
    const auto is_done = [this](const auto& request) {
      return request.responded && *request.responded <= commit_->at;
    };
    return std::ranges::any_of(sends_of(seen_, other),
                               [&](auto* send) { return is_done(*send); }) ||
           std::ranges::any_of(seen_.calls, [&](const ServerCall& call) {
             return call.has_taken_effect && call.inputs == other.inputs && is_done(call);
           });
  }

  /// The baseline has measured a period of the commits, and there are far fewer than records.
  bool commits_on_timer() const {
    const AppTrace& baseline = baseline_.trace();
    return seen_.timing.commit_lead && 2 * baseline.commits.size() < baseline.input.size() &&
           writes_before_commits(baseline);
  }

  /// Returns whether the program has sent any record before it committed that record's input.
  static bool writes_before_commits(const AppTrace& trace) {
    std::map<std::string, std::int64_t> committed;
    std::size_t examined = 0;
    for (const Exchange& exchange : wire_of(trace).exchanges) {
      for (const OffsetSpan& span : exchange.offsets) {
        if (exchange.is_commit()) committed[span.partition] = span.end;
      }
      for (const ProducedBatch& batch : exchange.batches) {
        if (batch.records.empty() || ++examined > records_examined_max) continue;
        const FedRecord* source = source_of(trace, batch.records.front());
        if (source != nullptr && source->receipt.position >= committed[source->receipt.queue])
          return true;
      }
    }
    return false;
  }

  // --- nothing shows that the input was committed ---

  Explanation without_commit() const {
    const Step* end = failed_ != nullptr ? run_.end_of(failed_->start) : nullptr;
    const bool has_response = failed_ != nullptr && failed_->exchange != nullptr &&
                              failed_->exchange->responded.has_value();
    const bool was_cut_short =
        end != nullptr && (!seen_.starts[end->start].exit || seen_.starts[end->start].terminated);
    if (was_cut_short && !has_response)
      return with(seen_.input.empty() ? mistakes::no_flush : mistakes::Mistake(), nullptr,
                  fmt::format("it {} before the cluster had acknowledged {}", end->text, it_));
    if (failed_ != nullptr)
      return with(ignoring_failure(), nullptr,
                  fmt::format("its write of {} failed, and it did not repeat it", it_));
    return with({}, nullptr, fmt::format("it never sent {} to {}", it_, output()));
  }

  static constexpr std::size_t step_bytes_quoted = 160;

  const History& run_;
  const History& baseline_;
  const AppTrace& seen_;
  const OutputRecord& record_;
  const std::string it_;
  const Step* const received_;  // The last time that a process has received the input.
  const Time since_;
  const Step* const commit_;  // The first commit after that.
  const Step* const failed_;  // The last write that has failed.
};

}  // namespace

Explanation cause_of_loss(const History& run, const History& baseline, const OutputRecord& record,
                          const std::string& it) {
  return LossCause(run, baseline, record, it).find();
}

}  // namespace faultline::harness
