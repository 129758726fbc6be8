// Follows each record of the log to its end: accepted, rejected, or out of attempts. The start
// offset must not pass a record before that, and only the last two ends have a dead letter.
#include <set>

#include "base/sort.h"
#include "checkers/shares/queue_rules.h"

namespace faultline::checkers::shares {
namespace {

enum class Fate : std::uint8_t { open, accepted, rejected, in_doubt, exhausted };

class RecordFates {
 public:
  explicit RecordFates(const QueueCheck& check)
      : check_(check), group_(check.group), model_(check.model), from_(check.subscription.from) {
    Time resets_over = Time::min();
    for (const ShareReset& reset : group_.resets) {
      if (!is_mine(reset) || reset.outcome == Outcome::fail) continue;
      const bool is_last_word = reset.outcome == Outcome::ok && reset.sent > resets_over;
      from_ = is_last_word ? reset.offset : std::max(from_, reset.offset);
      if (is_last_word) since_ = reset.sent;
      resets_over = std::max(resets_over, check.delays.over_by(reset.ended, group_.request_linger));
    }

    for (const ShareProgress& seen : group_.progress) {
      if (is_mine(seen) && seen.start_offset >= 0 && seen.sent > resets_over)
        progress_.push_back(seen);
    }
    stable_sort_by(progress_, &ShareProgress::ended);
  }

  void run() {
    check_start_offsets();
    for (const ShareDeadLetter& letter : group_.dead_letters) {
      if (is_mine(letter)) check_dead_letter(letter);
    }

    auto passing = progress_.begin();
    for (const auto& [offset, value] : check_.log.by_offset) {
      while (passing != progress_.end() && passing->start_offset <= offset) ++passing;
      const LogOperation* writer = check_.writer_of(offset);
      const bool is_kept = offset >= check_.log.kept_from || check_.log.survivors.contains(offset);
      if (offset < from_ || writer == nullptr) continue;
      const bool may_be_aborted =
          writer->kind == OperationKind::txn && writer->outcome != Outcome::ok;
      if (group_.read_committed && may_be_aborted) continue;
      if (!is_kept) {
        count_removable(offset);
        continue;
      }
      check_record(offset, passing == progress_.end() ? nullptr : &*passing);
    }
    check_last_lag();
  }

 private:
  bool is_mine(const auto& fact) const { return fact.partition == check_.subscription.partition; }

  // A deposed coordinator may answer with an old start offset, but not for long without a fault.
  void check_start_offsets() const {
    check_.totals.start_offsets += progress_.size();
    const ShareProgress* highest = nullptr;
    auto next = progress_.begin();
    for (const ShareProgress& seen : progress_) {
      for (;
           &*next != &seen && check_.delays.over_by(next->ended, group_.request_linger) < seen.sent;
           ++next) {
        if (highest == nullptr || next->start_offset > highest->start_offset) highest = &*next;
      }
      if (highest != nullptr && seen.start_offset < highest->start_offset)
        return check_.report(
            anomaly::share_start_offset, "went-back", seen.start_offset, seen.ended,
            say("is the start offset, which had been {} at {}", part::Offset{highest->start_offset},
                part::Instant{highest->ended}));
    }
  }

  void check_dead_letter(const ShareDeadLetter& letter) {
    ++check_.totals.dead_letters;
    dead_letters_.insert(letter.offset);
    const auto wrong = [&](std::string_view variant, const Sentence& why) {
      check_.report(anomaly::share_dead_letter, variant, letter.offset, letter.read_at,
                    say("has a dead letter {}", why));
    };

    const RecordTrail& trail = model_.trail(letter.offset);
    const bool may_be_rejected = std::ranges::any_of(trail.acks, [&](const Acknowledgement& ack) {
      return ack.type == ShareAckType::reject && ack.outcome != Outcome::fail &&
             ack.by->sent <= letter.read_at;
    });
    const std::int64_t most =
        model_.most_attempts(trail, check_.born(letter.offset), letter.read_at);
    if (!may_be_rejected && most < group_.delivery_limit)
      return wrong("needless", "although it was neither rejected nor out of attempts");
    if (letter.count < 1 || letter.count > std::min<std::int64_t>(most, group_.delivery_limit))
      return wrong("content", say("with delivery count {}, which it never had", letter.count));
    const auto logged = check_.log.by_offset.find(letter.offset);
    if (letter.value && logged != check_.log.by_offset.end() &&
        logged->second->value != *letter.value)
      wrong("content", say("with value {} instead of {}", part::Value{*letter.value},
                           part::Value{logged->second->value}));
  }

  // A delivery by a leader that was not deposed shows the true count. The fetches that were lost
  // before it do not count again.
  std::int64_t most_attempts(std::int64_t offset, Time until) const {
    const RecordTrail& trail = model_.trail(offset);
    Time from = std::max(since_, check_.born(offset));
    for (const Hold& hold : trail.holds) {
      const bool is_current = hold.stored_end != nullptr || model_.is_of_last_leader(*hold.by);
      if (is_current && hold.by->ended <= until && !model_.may_be_reset(from, until))
        from = std::max(from, hold.by->sent);
    }
    return model_.most_attempts(trail, from, until);
  }

  Fate fate_by(std::int64_t offset, Time until) const {
    Fate fate = Fate::open;
    for (const Acknowledgement& ack : model_.trail(offset).acks) {
      if (!ack.finishes() || ack.by->sent > until || ack.by->ended < since_) continue;
      if (ack.outcome == Outcome::ok)
        return ack.type == ShareAckType::accept ? Fate::accepted : Fate::rejected;
      if (ack.outcome == Outcome::indefinite) fate = Fate::in_doubt;
    }
    if (fate == Fate::open && most_attempts(offset, until) >= group_.delivery_limit)
      return Fate::exhausted;
    return fate;
  }

  // The log may have dropped this record at any time, so every fate is legal.
  void count_removable(std::int64_t offset) const {
    const Fate fate = fate_by(offset, no_deadline);
    if (fate == Fate::open || fate == Fate::exhausted) return count_expired(offset);
    if (fate == Fate::in_doubt) return;
    ++check_.totals.records;
    ++(fate == Fate::accepted ? check_.totals.accepted : check_.totals.rejected);
    count_impact(offset, fate);
  }

  void count_impact(std::int64_t offset, Fate fate) const {
    ++check_.dropped.records;
    const bool may_be_accepted = fate == Fate::accepted || fate == Fate::in_doubt;
    if (!may_be_accepted && !dead_letters_.contains(offset)) check_.count_dropped();
  }

  // In a compacted log, a later record of the same key may have taken this one's place.
  void count_expired(std::int64_t offset) const {
    const QueueLog& log = check_.log;
    if (check_.expired == nullptr || log.is_compacted || offset >= log.start) return;
    const RecordTrail& trail = model_.trail(offset);
    if (!trail.holds.empty()) {
      // An ACCEPT fails if the record is deleted first, but the member has done its work.
      const bool is_processed =
          std::ranges::count(trail.acks, ShareAckType::accept, &Acknowledgement::type) > 0;
      return count_impact(offset, is_processed ? Fate::accepted : Fate::open);
    }

    ++*check_.expired;
    check_.report(anomaly::lost_by_group, "share", offset, group_.drained_at.value_or(Time{}),
                  say("was deleted before any member had received it"));
  }

  // `passing` is the first start offset above the record, if there is one.
  void check_record(std::int64_t offset, const ShareProgress* passing) {
    const Fate fate = fate_by(offset, no_deadline);
    const bool is_acknowledged = fate != Fate::open && fate != Fate::exhausted;
    if (!is_acknowledged && passing == nullptr && !was_due(offset)) {
      first_open_ = std::min(first_open_, check_.born(offset));
      return;
    }

    ShareTotals& totals = check_.totals;
    ++totals.records;
    if (fate != Fate::open || is_skipped(passing)) count_impact(offset, fate);
    const Time at = passing != nullptr ? passing->ended : group_.drained_at.value_or(Time{});
    switch (fate) {
      case Fate::open: return report_open(offset, at, passing);
      case Fate::accepted: ++totals.accepted; break;
      case Fate::rejected: ++totals.rejected; break;
      case Fate::in_doubt: ++totals.in_doubt; break;
      case Fate::exhausted:
        ++totals.exhausted;
        check_.report(anomaly::share_exhausted, "", offset, at,
                      say("was never accepted or rejected: the group allows {} attempts, and "
                          "members received {}",
                          group_.delivery_limit, model_.trail(offset).holds.size()));
    }

    if (passing != nullptr && fate_by(offset, at) == Fate::open)
      check_.report(anomaly::share_start_offset, "passed", offset, at,
                    say("was not finished yet, but the start offset was {}",
                        part::Offset{passing->start_offset}));
    if (fate == Fate::rejected || fate == Fate::exhausted) expect_dead_letter(offset, at);
  }

  // Returns whether the record was there in time for the drain.
  bool was_due(std::int64_t offset) const {
    if (!group_.drained_at) return false;
    if (!model_.trails().empty() && offset <= model_.trails().rbegin()->first) return true;
    if (group_.read_committed && check_.log.may_have_open_transactions) return false;

    const LogOperation& writer = *check_.writer_of(offset);
    // A retry's second copy may have been appended after the send had succeeded.
    const LogModel::Value& value = *check_.log.by_offset.at(offset);
    if (writer.told() != Outcome::ok || value.first_index != value.last_index) return false;
    const bool is_within_lag =
        !progress_.empty() && progress_.back().lag == 0 && writer.outcome == Outcome::ok &&
        writer.kind == OperationKind::send && writer.completed < progress_.back().sent;
    return is_within_lag || writer.completed < *group_.drained_at - group_.lock_duration;
  }

  // Returns whether the group counts an open record as finished. Otherwise the record is stuck.
  bool is_skipped(const ShareProgress* passing) const {
    return passing != nullptr || (!progress_.empty() && progress_.back().lag == 0);
  }

  void report_open(std::int64_t offset, Time at, const ShareProgress* passing) {
    first_open_ = Time::min();
    const Sentence state = say("was never accepted or rejected, and had at most {} of {} attempts",
                               most_attempts(offset, no_deadline), group_.delivery_limit);
    if (passing != nullptr) {
      check_.report(
          anomaly::share_lost, "", offset, at,
          say("{}, but the start offset is {}", state, part::Offset{passing->start_offset}));
    } else if (is_skipped(passing)) {
      check_.report(anomaly::share_lost, "", offset, at, state + ", but the lag is 0");
    } else {
      check_.report(anomaly::share_stuck, "", offset, at, state + ", but no fetch returns it");
    }
  }

  void expect_dead_letter(std::int64_t offset, Time at) const {
    if (!group_.has_all_dead_letters || dead_letters_.contains(offset)) return;
    const auto may_end_otherwise = [](const Acknowledgement& ack) {
      return ack.type == ShareAckType::accept && ack.outcome != Outcome::fail;
    };
    if (std::ranges::any_of(model_.trail(offset).acks, may_end_otherwise) ||
        model_.may_be_reset(check_.born(offset), no_deadline))
      return;

    ++check_.totals.missing_dead_letters;
    if (group_.promises_dead_letters)
      check_.report(anomaly::share_dead_letter, "missing", offset, at,
                    "was rejected or ran out of attempts, but has no dead letter");
  }

  // This finds a stuck record that lost responses would excuse. A leader need not store that it has
  // skipped markers or removed records, so only a plain log has an exact lag.
  void check_last_lag() const {
    const QueueLog& log = check_.log;
    const bool is_plain = !log.has_transactions && log.kept_from == 0 && log.read_below >= 0;
    if (!is_plain || progress_.empty() || !group_.drained_at) return;
    const ShareProgress& last = progress_.back();
    if (last.lag > 0 && last.sent >= *group_.drained_at && last.ended < first_open_)
      check_.report(anomaly::share_stuck, "lag", last.start_offset, last.ended,
                    say("is the start offset, and the lag stays at {}, but fetches return nothing",
                        last.lag));
  }

  const QueueCheck& check_;
  const ShareGroupHistory& group_;
  const QueueModel& model_;
  std::int64_t from_;                    // The first offset that must be finished.
  Time since_ = Time::min();             // A reset has undone all that happened earlier.
  std::vector<ShareProgress> progress_;  // Only what was seen after all resets.
  std::set<std::int64_t> dead_letters_;
  Time first_open_ = no_deadline;  // When the first record that is not finished was sent.
};

}  // namespace

void check_fates(const QueueCheck& check) { RecordFates(check).run(); }

}  // namespace faultline::checkers::shares
