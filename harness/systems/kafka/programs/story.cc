#include "harness/systems/kafka/programs/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "harness/faults/words.h"
#include "harness/systems/kafka/programs/instance.h"
#include "harness/systems/kafka/programs/mistakes.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;
using protocol::ApiKey;
using protocol::ErrorCode;
using Exchanges = std::vector<const Exchange*>;

// A process that ends so soon after a commit has made the commit on its way out.
constexpr Duration closing_time = 1s;

template <class Predicate>
Exchanges exchanges_where(const Observation& seen, Predicate predicate) {
  Exchanges found;
  for (const Exchange& exchange : seen.wire.exchanges) {
    if (predicate(exchange)) found.push_back(&exchange);
  }
  return found;
}

const ProducedBatch* batch_with(const Exchange& exchange, const OutputRecord& record) {
  const auto is_it = [&](const OutputRecord& other) {
    return other.id == record.id && (record.topic.empty() || other.topic == record.topic);
  };
  const auto found =
      std::ranges::find_if(exchange.batches, [&](const auto& batch) { return std::ranges::any_of(batch.records, is_it); });
  return found == exchange.batches.end() ? nullptr : &*found;
}

Exchanges sends_of(const Observation& seen, const OutputRecord& record) {
  return exchanges_where(seen, [&](const Exchange& exchange) { return batch_with(exchange, record) != nullptr; });
}

bool is_commit(const Exchange& exchange) {
  return exchange.api == ApiKey::offset_commit || exchange.api == ApiKey::txn_offset_commit;
}

// The input from which an output was made, if the output quotes it.
const FedRecord* source_of(const Observation& seen, const OutputRecord& record) {
  const auto same_letter = [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); };
  const FedRecord* source = nullptr;
  for (const FedRecord& input : seen.input) {
    const bool is_quoted = !input.value.empty() && !std::ranges::search(record.id, input.value, same_letter).empty();
    if (is_quoted && (source == nullptr || input.value.size() > source->value.size())) source = &input;
  }
  return source;
}

// The span of the exchange that goes beyond the record; nullptr if it has none.
const OffsetSpan* span_past(const Exchange& exchange, const FedRecord& record) {
  const auto found = std::ranges::find_if(exchange.offsets, [&](const OffsetSpan& span) {
    return span.partition == record.partition && span.first <= record.offset && record.offset < span.end;
  });
  return found == exchange.offsets.end() ? nullptr : &*found;
}

Exchanges fetches_of(const Observation& seen, const FedRecord* source) {
  return exchanges_where(seen, [&](const Exchange& exchange) {
    return source != nullptr && exchange.api == ApiKey::fetch && exchange.is_acknowledged() &&
           span_past(exchange, *source) != nullptr;
  });
}

std::string records_text(std::int64_t first, std::int64_t last) {
  return first == last ? fmt::format("record {}", first) : fmt::format("records {} to {}", first, last);
}

std::string offsets_text(const std::vector<OffsetSpan>& offsets) {
  std::vector<std::string> parts;
  for (const OffsetSpan& span : offsets) parts.push_back(fmt::format("offset {} of {}", span.end, span.partition));
  return parts.size() > 3 ? "offsets of " + counted(std::ssize(parts), "partition") : listed(parts);
}

// The next EndTxn of the same process.
const Exchange* end_of_transaction(const Observation& seen, const Exchange& send) {
  const Exchanges ends = exchanges_where(
      seen, [&](const Exchange& one) { return one.api == ApiKey::end_txn && one.start == send.start && one.sent >= send.sent; });
  return send.is_transactional && !ends.empty() ? ends.front() : nullptr;
}

// Whether the client library has sent the record again under a new epoch, because a broker had called a batch out of order.
bool was_epoch_raised(const Observation& seen, const Exchange& first, const Exchange& second, const OutputRecord& record) {
  const ProducedBatch& earlier = *batch_with(first, record);
  const ProducedBatch& later = *batch_with(second, record);
  if (earlier.producer_id != later.producer_id || earlier.epoch == later.epoch) return false;
  return std::ranges::any_of(seen.wire.exchanges, [&](const Exchange& one) {
    const bool is_between = one.start == first.start && one.answered >= first.sent && one.answered <= second.sent;
    return is_between && one.error == ErrorCode::out_of_order_sequence_number;
  });
}

std::string response_in(const Exchange& exchange) {
  if (exchange.error != ErrorCode::none) return std::string(to_string(exchange.error));
  return exchange.is_acknowledged() ? "acknowledged" : "no response";
}

class LossStory {
 public:
  LossStory(const Observation& seen, std::span<const OutputRecord> lost)
      : seen_(seen), record_(lost.front()), source_(source_of(seen, record_)), sends_(sends_of(seen, record_)) {
    if (source_ == nullptr) return;
    std::set<std::int64_t> offsets;
    for (const OutputRecord& other : lost.first(std::min<std::size_t>(lost.size(), 1000))) {
      const FedRecord* source = source_of(seen, other);
      if (source != nullptr && source->partition == source_->partition) offsets.insert(source->offset);
    }
    for (first_ = source_->offset; offsets.contains(first_ - 1);) --first_;
    for (last_ = source_->offset; offsets.contains(last_ + 1);) ++last_;
  }

  Story tell() {
    const Exchanges fetches = fetches_of(seen_, source_);
    if (!fetches.empty()) story_.witness.push_back(fetches.back());
    if (!sends_.empty()) story_.witness.push_back(sends_.back());
    commit_ = find_commit();
    if (commit_ != nullptr) story_.witness.push_back(commit_);
    if (!sends_.empty() && sends_.back()->is_acknowledged()) return after_acknowledgement(*sends_.back());
    if (const Exchange* abort = find_abort(fetches)) {
      story_.witness.push_back(abort);
      return with(mistakes::no_rewind, "it aborted the transaction with " + them() + ", and did not read the input again");
    }
    if (const Exchange* lookup = commit_ == nullptr || fetches.empty() ? find_reset() : nullptr) {
      story_.witness.push_back(lookup);
      return with(mistakes::reset_to_latest,
                  "it had no committed offset, went on at the end of its input, and never processed " + them());
    }
    return commit_ != nullptr ? after_commit() : without_commit();
  }

 private:
  Story with(const mistakes::Mistake& mistake, std::string text) { return {std::move(text), mistake.id, story_.witness}; }
  std::string them() const { return source_ != nullptr ? records_text(first_, last_) : quoted_bytes(record_.id); }

  // The first commit beyond the record. If its input is not known: the first one after it was sent, or the last one of the first
  // process that ended.
  const Exchange* find_commit() const {
    const Exchanges commits =
        exchanges_where(seen_, [&](const Exchange& one) { return is_commit(one) && (one.was_carried_out || !one.answered); });
    const Exchange* send = sends_.empty() ? nullptr : sends_.back();
    const bool died_with_it = send == nullptr || (!send->answered && seen_.starts[send->start].ended);
    const Exchange* found = nullptr;
    for (const Exchange* commit : commits) {
      if (source_ == nullptr && died_with_it) {
        const Exchange* of_process = send != nullptr ? send : found;
        if (seen_.starts[commit->start].ended && (of_process == nullptr || of_process->start == commit->start)) found = commit;
      } else if (source_ != nullptr ? span_past(*commit, *source_) != nullptr : commit->sent > send->sent) {
        if (commit->was_carried_out) return commit;
        found = commit;
      }
    }
    return found;
  }

  const Exchange* find_abort(const Exchanges& fetches) const {
    const Exchange* last_use = !sends_.empty() ? sends_.back() : !fetches.empty() ? fetches.back() : nullptr;
    const Exchanges aborts = exchanges_where(seen_, [&](const Exchange& one) {
      return last_use != nullptr && one.api == ApiKey::end_txn && !one.commits && one.start == last_use->start &&
             one.sent > last_use->sent;
    });
    return aborts.empty() ? nullptr : aborts.front();
  }

  const Exchange* find_reset() const {
    const Exchanges lookups = exchanges_where(seen_, [&](const Exchange& one) {
      if (!one.asks_for_end || !one.is_acknowledged()) return false;
      return source_ != nullptr ? span_past(one, *source_) != nullptr : std::ranges::any_of(one.offsets, &OffsetSpan::end);
    });
    return lookups.empty() ? nullptr : lookups.front();
  }

  Story after_acknowledgement(const Exchange& send) {
    const ProducedBatch& batch = *batch_with(send, record_);
    if (send.acks != -1) {
      return with(mistakes::weak_acks,
                  fmt::format("it sent {} to {} with acks={}, and no other replica had got it when the leader changed",
                              quoted_bytes(record_.id), batch.partition, send.acks));
    }
    if (const Exchange* end = end_of_transaction(seen_, send);
        send.is_transactional && (end == nullptr || !end->commits || !end->was_carried_out)) {
      if (end != nullptr) story_.witness.push_back(end);
      return with(mistakes::no_rewind,
                  "it wrote " + them() + " in a transaction that was aborted, and did not read the input again");
    }
    const auto has_same_number = [&](const ProducedBatch& other) {
      return other.partition == batch.partition && other.producer_id == batch.producer_id && other.epoch == batch.epoch &&
             other.sequence == batch.sequence && other.records != batch.records;
    };
    const Exchanges others =
        exchanges_where(seen_, [&](const Exchange& one) { return std::ranges::any_of(one.batches, has_same_number); });
    if (batch.producer_id < 0 || others.empty())
      return with({}, "the cluster acknowledged " + them() + " with acks=all, and does not have it");
    story_.witness.push_back(others.front());
    return with(mistakes::reused_sequence,
                fmt::format("it sent {} to {} with the sequence number {} of an earlier batch, so the broker took it for a retry",
                            quoted_bytes(record_.id), batch.partition, batch.sequence));
  }

  bool has_written_later_record() const {
    return source_ != nullptr && std::ranges::any_of(seen_.output, [&](const OutputRecord& other) {
             const FedRecord* later = source_of(seen_, other);
             return later != nullptr && later->partition == source_->partition && later->offset > last_ &&
                    span_past(*commit_, *later) != nullptr;
           });
  }

  Story after_commit() {
    const std::vector<OffsetSpan> offsets = source_ != nullptr ? std::vector{*span_past(*commit_, *source_)} : commit_->offsets;
    const std::string committed = "it committed " + offsets_text(offsets);
    const ProgramStart& start = seen_.starts[commit_->start];
    const bool has_failed = !sends_.empty() && sends_.back()->answered;
    if (commit_->api == ApiKey::txn_offset_commit)
      return with(mistakes::no_rewind, committed + " in a transaction that did not have " + them());
    if (!start.ended || has_failed)
      return with(mistakes::ignored_error, committed + ", although it had not succeeded in writing " + them());
    const std::string text = fmt::format("{}, and {} before it had written {}", committed, how_it_ended(start), them());
    if (start.exit && commit_->sent >= start.terminated.value_or(*start.ended - closing_time))
      return with(mistakes::commit_on_close, text);
    // A record that was on its way is no unfinished work, even if one for another partition has overtaken it.
    const bool is_unfinished = sends_.empty() && has_written_later_record();
    return with(is_unfinished           ? mistakes::parallel_commit
                : record_.topic.empty() ? mistakes::early_commit
                                        : mistakes::no_flush,
                text);
  }

  Story without_commit() {
    const auto ended = std::ranges::find_if(seen_.starts, [](const ProgramStart& start) { return start.ended.has_value(); });
    const bool was_cut_short = ended != seen_.starts.end() && (!ended->exit || ended->terminated);
    if (was_cut_short)
      return with(mistakes::no_flush, fmt::format("it {} before the cluster had acknowledged {}", how_it_ended(*ended), them()));
    return with(mistakes::ignored_error, "it went on, although the cluster had not acknowledged " + them());
  }

  const Observation& seen_;
  const OutputRecord& record_;
  const FedRecord* const source_;  // nullptr: not known
  const Exchanges sends_;
  std::int64_t first_ = 0;  // the lost inputs around the source
  std::int64_t last_ = 0;
  const Exchange* commit_ = nullptr;
  Story story_;
};

// Two processes, or two turns of one, have worked on the same input. `first` and `second` are what they fetched or sent.
Story story_of_reprocessing(const Observation& seen, const Exchange& first, const Exchange& second, const std::string& what,
                            Exchanges witness) {
  const ProgramStart& earlier = seen.starts[first.start];
  const bool had_ended = earlier.ended && *earlier.ended <= second.sent;
  const auto any = [&](ApiKey api) { return std::ranges::count(seen.wire.exchanges, api, &Exchange::api) > 0; };
  const bool is_outside = any(ApiKey::end_txn) && !any(ApiKey::txn_offset_commit) && !seen.input.empty();
  if (any(ApiKey::txn_offset_commit)) {
    return {
        fmt::format("it processed {} twice, although its transactions hold the offsets. Check that its group.id stays the same",
                    what),
        {},
        std::move(witness)};
  }
  const std::string wrote = is_outside ? "committed the transaction with " : "processed ";
  const std::string then = had_ended ? how_it_ended(earlier) : "lost its partition";
  if (seen.input.empty())
    return {fmt::format("it wrote {}, {}, and wrote it again", what, had_ended ? then : "went on"), mistakes::no_transaction.id,
            std::move(witness)};
  const mistakes::Mistake& mistake = is_outside  ? mistakes::offsets_outside
                                     : had_ended ? mistakes::no_transaction
                                                 : mistakes::work_after_revoke;
  return {fmt::format("it {}{}, and {} before it had committed the offset; so the input was processed again", wrote, what, then),
          mistake.id, std::move(witness)};
}

}  // namespace

Story story_of_loss(const Observation& seen, std::span<const OutputRecord> lost) { return LossStory(seen, lost).tell(); }

Story story_of_duplicate(const Observation& seen, const OutputRecord& record) {
  const Exchanges sends = sends_of(seen, record);
  const FedRecord* source = source_of(seen, record);
  Exchanges witness = fetches_of(seen, source);
  const Exchanges& turns = sends.size() >= 2 ? sends : witness;
  if (turns.size() < 2) return story_of_repetition(seen);
  const Exchange& first = *turns.front();
  const Exchange& second = *turns.back();
  if (sends.size() >= 2 && first.start == second.start && !first.is_acknowledged() && !first.is_transactional &&
      witness.size() < 2) {
    const ProducedBatch& batch = *batch_with(first, record);
    const mistakes::Mistake& of_idempotent =
        was_epoch_raised(seen, first, second, record) ? mistakes::raised_epoch : mistakes::own_retry;
    return {fmt::format("it sent {} to {}, got {}, and sent it again; the broker had written it both times",
                        quoted_bytes(record.id), batch.partition, first.answered ? to_string(first.error) : "no response"),
            (batch.producer_id < 0 ? mistakes::no_idempotence : of_idempotent).id,
            {&first, &second}};
  }
  if (sends.size() >= 2) witness.insert(witness.end(), {&first, &second});
  if (const Exchange* end = end_of_transaction(seen, first)) witness.push_back(end);
  const std::string what =
      source != nullptr ? fmt::format("record {} of {}", source->offset, source->partition) : quoted_bytes(record.id);
  return story_of_reprocessing(seen, first, second, what, std::move(witness));
}

Story story_of_repetition(const Observation& seen) {
  for (const FedRecord& input : seen.input) {
    const Exchanges fetches = fetches_of(seen, &input);
    if (fetches.size() < 2) continue;
    return story_of_reprocessing(seen, *fetches.front(), *fetches.back(),
                                 fmt::format("record {} of {}", input.offset, input.partition),
                                 {fetches.front(), fetches.back()});
  }
  return {};
}

Story story_of_disorder(const Observation& seen, const OutputRecord& record) {
  const Exchanges sends = sends_of(seen, record);
  if (sends.size() < 2) return {.witness = sends};
  const bool is_idempotent = batch_with(*sends.front(), record)->producer_id >= 0;
  return {fmt::format("it sent {} again after later records had been written", quoted_bytes(record.id)),
          (is_idempotent ? mistakes::own_retry : mistakes::no_idempotence).id,
          {sends.front(), sends.back()}};
}

Story story_of_stall(const Observation& seen, Time healed_at) {
  const ProgramStart& last = seen.starts.back();
  const std::string words = last.last_lines.empty() ? "" : "; its last line is " + quoted_bytes(last.last_lines.back());
  const auto restarts = std::ranges::count_if(seen.starts, [&](const ProgramStart& start) { return start.began > healed_at; });
  const Exchanges evicted = exchanges_where(seen, [&](const Exchange& one) {
    return one.api == ApiKey::offset_commit && one.error == ErrorCode::unknown_member_id && one.sent > healed_at;
  });
  if (evicted.size() > 2) {
    return {fmt::format("{} times it was no member of its group any more when it came to commit", evicted.size()),
            mistakes::slow_poll.id,
            {evicted[0], evicted[1]}};
  }
  if (restarts > 2) return {.text = fmt::format("it failed and was started again {} times{}", restarts, words)};
  const Exchanges lookups = exchanges_where(seen, [](const Exchange& one) { return one.api == ApiKey::offset_fetch; });
  const ErrorCode last_error = lookups.empty() ? ErrorCode::none : lookups.back()->error;
  if (last_error == ErrorCode::not_coordinator || last_error == ErrorCode::coordinator_not_available)
    return {"it runs, and never asked for its offsets again", mistakes::lost_offset_fetch.id, {lookups.back()}};
  Exchanges leaves =
      exchanges_where(seen, [&](const Exchange& one) { return one.api == ApiKey::leave_group && one.sent > healed_at; });
  if (leaves.size() < 2) return {"it runs, and has stopped working" + words, mistakes::no_recovery.id};
  return {fmt::format("it left its group {} times while it ran", leaves.size()), mistakes::slow_poll.id, {leaves[0], leaves[1]}};
}

Story responses_to(const Observation& seen, const OutputRecord& record) {
  constexpr std::size_t sends_max = 4;
  Exchanges sends = sends_of(seen, record);
  if (sends.empty()) return {"the client never sent " + quoted_bytes(record.id), mistakes::of_broker.id};

  const std::string all = counted(std::ssize(sends), "time");
  if (sends.size() > sends_max) sends.erase(sends.begin() + 1, sends.end() - (sends_max - 1));
  std::vector<std::string> parts;
  for (const Exchange* send : sends) {
    const ProducedBatch& batch = *batch_with(*send, record);
    parts.push_back(fmt::format("epoch {}, sequence {} ({})", batch.epoch, batch.sequence, response_in(*send)));
  }
  return {fmt::format("the client sent {} to {} {}: {}", quoted_bytes(record.id), batch_with(*sends.front(), record)->partition,
                      all, fmt::join(parts, "; ")),
          mistakes::of_broker.id, sends};
}

Story last_responses(const Observation& seen) {
  if (seen.wire.exchanges.empty()) return {"", mistakes::of_broker.id};
  const Exchange& last = seen.wire.exchanges.back();
  return {"the client last " + deed_in(last), mistakes::of_broker.id, {&last}};
}

std::string deed_in(const Exchange& exchange) {
  std::vector<std::string> parts;
  std::string deed;
  switch (exchange.api) {
    case ApiKey::fetch:
      for (const OffsetSpan& span : exchange.offsets)
        parts.push_back(records_text(span.first, span.end - 1) + " of " + span.partition);
      deed = "fetched " + listed(parts);
      break;
    case ApiKey::produce:
      for (const ProducedBatch& batch : exchange.batches) {
        const bool is_one = batch.records.size() == 1;
        parts.push_back((is_one ? quoted_bytes(batch.records.front().id) : counted(std::ssize(batch.records), "record")) +
                        " to " + batch.partition);
      }
      deed = "sent " + listed(parts) + (exchange.acks == -1 ? "" : fmt::format(" with acks={}", exchange.acks));
      break;
    case ApiKey::offset_commit: deed = "committed " + offsets_text(exchange.offsets); break;
    case ApiKey::txn_offset_commit: deed = "added " + offsets_text(exchange.offsets) + " to its transaction"; break;
    case ApiKey::end_txn: deed = exchange.commits ? "committed its transaction" : "aborted its transaction"; break;
    case ApiKey::list_offsets:
      deed =
          fmt::format("asked where its input {}: {}", exchange.asks_for_end ? "ends" : "begins", offsets_text(exchange.offsets));
      break;
    case ApiKey::offset_fetch: deed = "asked for its committed offsets"; break;
    case ApiKey::join_group: deed = "asked to join its group"; break;
    default: deed = "left its group"; break;
  }
  if (exchange.error != ErrorCode::none) return fmt::format("{}, and was told {}", deed, to_string(exchange.error));
  return exchange.is_acknowledged() ? deed : deed + ", and got no response";
}

}  // namespace faultline::harness
