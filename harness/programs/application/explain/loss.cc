// Explains how a record was lost. This part of explanation.h examines who fetched, sent and
// committed the record.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/programs/application/explain/calls.h"
#include "harness/programs/application/explain/explanation.h"
#include "harness/programs/application/explain/library_errors.h"
#include "harness/programs/application/explain/mistakes.h"
#include "harness/programs/application/kafka/exchanges.h"
#include "harness/programs/application/records/channel.h"
#include "harness/programs/service_manager.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using protocol::ApiKey;

// If a process ends within this time after a commit, the commit was part of its shutdown.
constexpr Duration closing_time = 1s;

/// Returns whether the process that sent `lookup` skipped to `end`, that is, never fetched an
/// earlier record of the partition. This excludes offset lookups for metrics, which do not change
/// the position.
bool has_skipped_to(const AppTrace& seen, const Exchange& lookup, const OffsetSpan& end) {
  return std::ranges::none_of(wire_of(seen).exchanges, [&](const Exchange& one) {
    const auto is_earlier = [&](const OffsetSpan& span) {
      return span.partition == end.partition && span.first < end.end;
    };
    return one.api == ApiKey::fetch && one.start == lookup.start &&
           std::ranges::any_of(one.offsets, is_earlier);
  });
}

bool may_have_taken_effect(const Exchange& exchange) {
  return exchange.was_carried_out || !exchange.responded;
}

/// Returns whether the transaction of a Produce or a TxnOffsetCommit may have been committed.
bool may_be_committed(const AppTrace& seen, const Exchange& part) {
  const Exchange* end = end_of_transaction(seen, part);
  return end != nullptr && end->commits && may_have_taken_effect(*end);
}

bool may_have_moved_offsets(const AppTrace& seen, const Exchange& exchange) {
  if (!exchange.is_commit() || !may_have_taken_effect(exchange)) return false;
  return exchange.api == ApiKey::offset_commit || may_be_committed(seen, exchange);
}

/// Returns whether the process has sent some record before committing that record's input. A
/// process that commits each batch manually may never do so.
bool writes_between_commits(const AppTrace& seen, std::size_t start) {
  std::map<std::string, std::int64_t> committed;
  std::size_t before_commit = 0;
  std::size_t after_commit = 0;
  for (const Exchange& exchange : wire_of(seen).exchanges) {
    if (exchange.start != start || before_commit + after_commit > records_examined_max) continue;
    if (exchange.is_commit()) {
      for (const OffsetSpan& span : exchange.offsets) committed[span.partition] = span.end;
    }
    for (const ProducedBatch& batch : exchange.batches) {
      const FedRecord* source =
          batch.records.empty() ? nullptr : source_of(seen, batch.records.front());
      if (source != nullptr)
        ++(source->receipt.position < committed[source->receipt.queue] ? after_commit
                                                                       : before_commit);
    }
  }
  return before_commit > 0 || after_commit == 0;
}

class LossExplainer {
 public:
  LossExplainer(const AppTrace& seen, std::span<const OutputRecord> lost)
      : seen_(seen),
        record_(lost.front()),
        source_(source_of(seen, record_)),
        sends_(sends_of(seen, record_)) {
    if (source_ == nullptr) return;
    std::set<std::int64_t> offsets;
    for (const OutputRecord& other : lost.first(std::min(lost.size(), records_examined_max))) {
      const FedRecord* source = source_of(seen, other);
      if (source != nullptr && source->receipt.queue == source_->receipt.queue)
        offsets.insert(source->receipt.position);
    }
    for (first_ = source_->receipt.position; offsets.contains(first_ - 1);) --first_;
    for (last_ = source_->receipt.position; offsets.contains(last_ + 1);) ++last_;
  }

  Explanation tell() {
    const Exchanges fetches = fetches_of(seen_, source_);
    if (!fetches.empty()) explanation_.witness.push_back(fetches.back());
    if (!sends_.empty()) explanation_.witness.push_back(sends_.back());
    commit_ = find_commit();
    if (commit_ != nullptr) explanation_.witness.push_back(commit_);

    // A process that has skipped to the end of its input commits offsets past records that it never
    // fetched.
    const bool has_committer_read =
        commit_ != nullptr && std::ranges::count(fetches, commit_->start, &Exchange::start) > 0;
    const Exchange* lookup = find_reset_before_commit();
    if (lookup == nullptr && !has_committer_read) lookup = find_reset();

    const std::optional<WriteAttempt> attempt = last_attempt_at(seen_, record_);
    if (attempt && commit_ != nullptr && lookup == nullptr) return after_attempt(*attempt);

    if (is_committed_outside_transaction()) {
      return with(
          mistakes::offsets_outside,
          fmt::format("{} outside of a transaction, and no transaction with {} was committed",
                      commit_text(), them()));
    }
    if (!sends_.empty() && sends_.back()->has_acknowledged(*batch_with(*sends_.back(), record_)))
      return after_acknowledgement(*sends_.back());
    if (std::optional<Explanation> error = find_library_error(seen_)) return *error;

    if (const Exchange* end = find_commit_despite_failure()) {
      explanation_.witness.push_back(end);
      return with(mistakes::commit_after_failure,
                  wire_of(seen_).library_text() + " committed a transaction although its send of " +
                      them() + " had failed");
    }

    if (const Exchange* abort = find_abort(fetches)) {
      explanation_.witness.push_back(abort);
      return with(mistakes::no_rewind, "it aborted the transaction with " + them() +
                                           ", and did not read the input again");
    }

    if (lookup != nullptr) {
      explanation_.witness.push_back(lookup);
      if (had_committed_offset(*lookup))
        return with({},
                    "it resumed at the end of its input although it had a committed offset, and "
                    "never processed " +
                        them());
      return with(
          mistakes::reset_to_latest,
          "it had no committed offset, started at the end of its input, and never processed " +
              them());
    }
    return commit_ != nullptr ? after_commit() : without_commit();
  }

 private:
  Explanation with(const mistakes::Mistake& mistake, std::string text) {
    return {std::move(text), mistake.id, explanation_.witness, explanation_.calls};
  }
  // Returns a description of the lost records for use in a sentence.
  std::string them() const {
    return source_ != nullptr ? records_text(first_, last_) : quoted_bytes(record_.id);
  }

  // Returns the first commit past the record's input. If the input is unknown, returns the first
  // commit after the record was sent, or the last commit of the first process that ended.
  const Exchange* find_commit() const {
    const Exchanges commits = exchanges_where(
        seen_, [&](const Exchange& one) { return may_have_moved_offsets(seen_, one); });
    const Exchange* send = sends_.empty() ? nullptr : sends_.back();
    const bool died_before_response =
        send == nullptr || (!send->responded && seen_.starts[send->start].ended);

    const Exchange* found = nullptr;
    for (const Exchange* commit : commits) {
      if (source_ == nullptr && died_before_response) {
        const Exchange* of_process = send != nullptr ? send : found;
        if (seen_.starts[commit->start].ended &&
            (of_process == nullptr || of_process->start == commit->start))
          found = commit;
      } else if (source_ != nullptr ? span_past(*commit, *source_) != nullptr
                                    : commit->sent > send->sent) {
        if (commit->was_carried_out) return commit_of_reader(*commit);
        found = commit;
      }
    }
    return found;
  }

  /// Returns the commit to blame. If the sender of `commit` never fetched the record, an earlier
  /// commit must have taken effect despite its error or its lost response.
  const Exchange* commit_of_reader(const Exchange& commit) const {
    const Exchanges fetches = fetches_of(seen_, source_);
    const auto has_read = [&](const Exchange& one) {
      return std::ranges::count(fetches, one.start, &Exchange::start) > 0;
    };
    if (fetches.empty() || has_read(commit)) return &commit;

    const Exchanges earlier = exchanges_where(seen_, [&](const Exchange& one) {
      return one.api == ApiKey::offset_commit && one.sent < commit.sent && has_read(one) &&
             span_past(one, *source_) != nullptr;
    });
    return earlier.empty() ? &commit : earlier.front();
  }

  /// Requires: there is a commit.
  std::string commit_text() const {
    return "it committed " + offsets_text(source_ != nullptr
                                              ? std::vector{*span_past(*commit_, *source_)}
                                              : commit_->offsets);
  }

  bool is_committed_outside_transaction() const {
    const bool is_plain = commit_ != nullptr && commit_->api == ApiKey::offset_commit;
    if (!is_plain || !wire_of(seen_).traits.contains(ApiKey::end_txn)) return false;
    return sends_.empty() ||
           (sends_.back()->traits.is_transactional && !may_be_committed(seen_, *sends_.back()));
  }

  /// Returns the JoinGroup that the process sent right after the commit.
  const Exchange* find_join_after_commit() const {
    const Exchanges joins = exchanges_where(seen_, [&](const Exchange& one) {
      const bool follows = one.sent > commit_->sent && one.sent < commit_->sent + closing_time;
      return follows && one.api == ApiKey::join_group && one.start == commit_->start;
    });
    return joins.empty() ? nullptr : joins.front();
  }

  const Exchange* find_abort(const Exchanges& fetches) const {
    const Exchanges& uses = sends_.empty() ? fetches : sends_;
    const Exchange* last_use = uses.empty() ? nullptr : uses.back();
    const Exchanges aborts = exchanges_where(seen_, [&](const Exchange& one) {
      return last_use != nullptr && one.api == ApiKey::end_txn && !one.commits &&
             one.start == last_use->start && one.sent > last_use->sent;
    });
    return aborts.empty() ? nullptr : aborts.front();
  }

  // Finds a reset past the record, unless the record was committed before it. The process may have
  // fetched the record earlier, and dropped it when it left its group.
  const Exchange* find_reset_before_commit() const {
    for (const OffsetReset& reset : wire_of(seen_).resets) {
      const bool skips_record = source_ != nullptr && reset.partition == source_->receipt.queue &&
                                reset.offset > source_->receipt.position;
      if (skips_record && (commit_ == nullptr || commit_->sent > reset.lookup->sent))
        return reset.lookup;
    }
    return nullptr;
  }

  // Finds the offset lookup with which a process skipped past the record to the end of its input.
  const Exchange* find_reset() const {
    const Exchanges lookups = exchanges_where(seen_, [&](const Exchange& one) {
      const auto is_fetched_from = [&](const OffsetSpan& end) {
        return has_skipped_to(seen_, one, end);
      };
      if (!one.asks_for_end || !one.is_acknowledged() ||
          std::ranges::none_of(one.offsets, is_fetched_from))
        return false;
      return source_ != nullptr ? span_past(one, *source_) != nullptr
                                : std::ranges::any_of(one.offsets, &OffsetSpan::end);
    });
    return lookups.empty() ? nullptr : lookups.front();
  }

  /// Returns the EndTxn of the last send's transaction, if that EndTxn is a successful commit.
  /// Requires: the last send has failed.
  const Exchange* find_commit_despite_failure() const {
    const Exchange* end = sends_.empty() ? nullptr : end_of_transaction(seen_, *sends_.back());
    const bool is_committed = end != nullptr && end->commits && end->is_acknowledged();
    return is_committed && find_new_epoch(*sends_.back()) == nullptr ? end : nullptr;
  }

  bool had_committed_offset(const Exchange& lookup) const {
    return std::ranges::any_of(wire_of(seen_).exchanges, [&](const Exchange& one) {
      if (!one.is_commit() || !one.was_carried_out || one.sent > lookup.sent) return false;
      const std::string& partition =
          source_ != nullptr ? source_->receipt.queue : lookup.offsets.front().partition;
      return std::ranges::count(one.offsets, partition, &OffsetSpan::partition) > 0;
    });
  }

  /// Finds an InitProducerId between a send and the commit of its transaction. Such a request
  /// aborts the transaction.
  const Exchange* find_new_epoch(const Exchange& send) const {
    const Exchange* end = end_of_transaction(seen_, send);
    const Exchanges inits = exchanges_where(seen_, [&](const Exchange& one) {
      const bool is_between =
          end != nullptr && one.start == send.start && one.sent > send.sent && one.sent < end->sent;
      return is_between && one.api == ApiKey::init_producer_id && one.was_carried_out;
    });
    return inits.empty() ? nullptr : inits.front();
  }

  // Explains the loss of a record that the cluster had acknowledged.
  Explanation after_acknowledgement(const Exchange& send) {
    const ProducedBatch& batch = *batch_with(send, record_);
    if (send.acks != -1) {
      return with(
          mistakes::weak_acks,
          fmt::format(
              "it sent {} to {} with acks={}, and no other replica had it when the leader changed",
              quoted_bytes(record_.id), batch.partition, send.acks));
    }

    const Exchange* end = end_of_transaction(seen_, send);
    const bool is_committed = end != nullptr && end->commits && end->was_carried_out;
    if (send.traits.is_transactional && !is_committed) {
      if (end != nullptr) explanation_.witness.push_back(end);
      return with(mistakes::no_rewind,
                  "it wrote " + them() +
                      " in a transaction that was aborted, and did not read the input again");
    }

    if (const Exchange* init = find_new_epoch(send)) {
      explanation_.witness.push_back(init);
      return with(mistakes::commit_after_abort,
                  wire_of(seen_).library_text() +
                      " took a new epoch, which aborted the transaction with " + them() +
                      ", and then committed the rest of that transaction");
    }

    const auto has_same_number = [&](const ProducedBatch& other) {
      return other.partition == batch.partition && other.producer_id == batch.producer_id &&
             other.epoch == batch.epoch && other.sequence == batch.sequence &&
             other.records != batch.records;
    };
    const Exchanges others = exchanges_where(seen_, [&](const Exchange& one) {
      return std::ranges::any_of(one.batches, has_same_number);
    });
    if (batch.producer_id < 0 || others.empty())
      return with({},
                  "the cluster acknowledged " + them() + " with acks=all, and does not have it");

    explanation_.witness.push_back(others.front());
    return with(mistakes::reused_sequence,
                fmt::format("{} sent {} to {} with the sequence number {} of an earlier batch, so "
                            "the broker treated it as a retry",
                            wire_of(seen_).library_text(), quoted_bytes(record_.id),
                            batch.partition, batch.sequence));
  }

  /// Returns whether the send of `output` had completed before the commit. Records that were still
  /// queued may be sent in any order, because a client has a queue for each partition.
  bool was_finished_at_commit(const OutputRecord& output) const {
    const auto has_its_response = [this](const Exchange* send) {
      return send->responded && *send->responded <= commit_->sent;
    };
    return output.topic.empty() || std::ranges::any_of(sends_of(seen_, output), has_its_response);
  }

  // Returns whether the commit also covers a later input of the same partition whose output was
  // already written.
  bool has_written_later_record() const {
    const std::span examined =
        std::span(seen_.output).first(std::min(seen_.output.size(), records_examined_max));
    return source_ != nullptr && std::ranges::any_of(examined, [&](const OutputRecord& other) {
             const FedRecord* later = source_of(seen_, other);
             return later != nullptr && later->receipt.queue == source_->receipt.queue &&
                    later->receipt.position > last_ && span_past(*commit_, *later) != nullptr &&
                    was_finished_at_commit(other);
           });
  }

  /// Explains the loss if an earlier process marked the record as done before doing the work, for
  /// example in a set of seen ids.
  std::optional<Explanation> after_mark(const std::string& missing_step) {
    const auto mark = std::ranges::find_if(seen_.calls, [&](const ServerCall& call) {
      const bool is_write =
          call.kind != nullptr && call.kind->purpose == Purpose::write && call.has_taken_effect;
      return is_write && call.start != commit_->start && !record_.inputs.empty() &&
             call.inputs == record_.inputs;
    });
    if (mark == seen_.calls.end() || !seen_.starts[mark->start].ended) return std::nullopt;

    explanation_.calls.push_back(&*mark);
    return with(mistakes::early_mark,
                fmt::format("it noted {} in {}, {} before {}, and then skipped it", them(),
                            mark->server, how_it_ended(seen_.starts[mark->start]), missing_step));
  }

  /// Explains the loss of a record that was meant for a database or a mock server.
  Explanation after_attempt(const WriteAttempt& attempt) {
    explanation_.calls = attempt.calls;
    if (attempt.end == WriteAttempt::End::acknowledged && is_http(*attempt.calls.back()->kind))
      return with({}, fmt::format("{} accepted a call for {} and did not carry it out, as if "
                                  "another call had used its Idempotency-Key",
                                  attempt.calls.back()->server, them()));
    if (attempt.end == WriteAttempt::End::acknowledged)
      return with({}, fmt::format("{} accepted a write for {}, but it is missing from the output",
                                  attempt.calls.back()->server, them()));

    const ProgramStart& start = seen_.starts[commit_->start];
    const bool has_tried_first =
        !attempt.calls.empty() && attempt.calls.back()->sent < commit_->sent;
    if (has_tried_first && attempt.end == WriteAttempt::End::failed)
      return with(mistakes::ignored_failure,
                  fmt::format("{}, although its write of {} had failed", commit_text(), them()));

    if (std::optional<Explanation> marked = after_mark(attempt.missing_step)) return *marked;
    if (!start.ended)
      return with(mistakes::ignored_failure,
                  fmt::format("{}, and continued without writing {}", commit_text(), them()));
    return with(mistakes::early_commit, fmt::format("{}, and {} before {}", commit_text(),
                                                    how_it_ended(start), attempt.missing_step));
  }

  Explanation after_commit() {
    const bool has_tried = !sends_.empty() && sends_.back()->start == commit_->start;
    if (std::optional<Explanation> marked =
            has_tried ? std::nullopt : after_mark("it had written its output"))
      return *marked;

    const std::string committed = commit_text();
    const ProgramStart& start = seen_.starts[commit_->start];
    const bool has_failed = !sends_.empty() && sends_.back()->responded;
    if (commit_->api == ApiKey::txn_offset_commit)
      return with({}, committed + " in a transaction that did not have " + them());
    if (const Exchange* join = find_join_after_commit();
        join != nullptr && sends_.empty() && !seen_.was_cut_off) {
      explanation_.witness.push_back(join);
      return with(mistakes::commit_on_revoke,
                  committed + " at a rebalance, and never wrote " + them());
    }

    if (!start.ended || has_failed)
      return with(mistake_of_failed_send(),
                  committed + ", although it had not succeeded in writing " + them());

    const std::string text =
        fmt::format("{}, and {} before it had written {}", committed, how_it_ended(start), them());
    if (start.exit && commit_->sent >= start.terminated.value_or(*start.ended - closing_time))
      return with(mistakes::commit_on_close, text);
    // A record in flight does not count as unfinished work, even if a record for another partition
    // has overtaken it.
    if (sends_.empty() && has_written_later_record()) return with(mistakes::parallel_commit, text);
    if (!is_topic(record_.topic)) return with(mistakes::early_commit, text);
    return with(commits_on_timer() ? mistakes::timed_commit : mistakes::no_flush, text);
  }

  /// Regular commits alone do not prove a timer, because a slow program that commits each record
  /// also commits at regular times.
  bool commits_on_timer() const {
    const auto commits = std::ranges::count_if(wire_of(seen_).exchanges, &Exchange::is_commit);
    return seen_.timing.commit_lead && 2 * commits < std::ssize(seen_.input) &&
           writes_between_commits(seen_, commit_->start);
  }

  /// Returns the mistake of ignoring a failed write, if a write may have failed. An unsent record
  /// may have timed out in the client's queue, but only if the cluster was unreachable.
  mistakes::Mistake mistake_of_failed_send() const {
    const auto has_no_success = [](const ServerCall& call) {
      return call.kind != nullptr && !call.responded;
    };
    if (sends_.empty() && !seen_.was_cut_off && std::ranges::any_of(seen_.calls, has_no_success))
      return mistakes::ignored_failure;
    if (!is_topic(record_.topic)) return {};  // A printed line is never sent.

    const auto has_failed = [this](const Exchange& one) {
      const bool is_of_committer = commit_ == nullptr || one.start == commit_->start;
      return is_of_committer && one.api == ApiKey::produce && !one.is_acknowledged();
    };
    const bool may_have_failed =
        std::ranges::any_of(wire_of(seen_).exchanges, has_failed) || seen_.was_cut_off;
    return may_have_failed && wire_of(seen_).traits.contains(ApiKey::produce)
               ? mistakes::ignored_error
               : mistakes::Mistake();
  }

  Explanation without_commit() {
    const auto ended = std::ranges::find_if(
        seen_.starts, [](const ProgramStart& start) { return start.ended.has_value(); });
    const bool was_cut_short = ended != seen_.starts.end() && (!ended->exit || ended->terminated);
    if (was_cut_short)
      return with(mistakes::no_flush, fmt::format("it {} before the cluster had acknowledged {}",
                                                  how_it_ended(*ended), them()));
    return with(mistake_of_failed_send(),
                "it continued, although the cluster had not acknowledged " + them());
  }

  const AppTrace& seen_;
  const OutputRecord& record_;
  const FedRecord* const source_;  // The record's input, or nullptr if it is unknown.
  const Exchanges sends_;
  std::int64_t first_ = 0;  // first_ and last_ delimit the lost inputs around source_.
  std::int64_t last_ = 0;
  const Exchange* commit_ = nullptr;
  Explanation explanation_;
};

}  // namespace

Explanation explain_loss(const AppTrace& seen, std::span<const OutputRecord> lost) {
  if (std::optional<Explanation> of_request = explain_lost_request(seen, lost.front()))
    return *of_request;
  return LossExplainer(seen, lost).tell();
}

}  // namespace faultline::harness
