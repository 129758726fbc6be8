// The rules for a partition whose log may lose committed records, or whose group may lose its
// state. An offset then stands for different records at different times, and any record may come
// again. So a record is known by its value here, and what remains of the promise is this: each
// record that the log has at the end is delivered and finished.
#include <optional>
#include <set>
#include <utility>

#include "checkers/shares/queue_rules.h"

namespace faultline::checkers::shares {
namespace {

class LossyLog {
 public:
  explicit LossyLog(const QueueCheck& check)
      : check_(check), group_(check.group), from_(check.subscription.from) {
    for (const ShareReset& reset : group_.resets) {
      if (is_mine(reset) && reset.outcome != Outcome::fail) from_ = std::max(from_, reset.offset);
    }
    for (const ShareProgress& seen : group_.progress) {
      if (is_mine(seen) && group_.drained_at && seen.sent >= *group_.drained_at) last_ = &seen;
    }
    for (const ShareDeadLetter& letter : group_.dead_letters) {
      if (is_mine(letter)) letters_.emplace(letter.offset, letter.value);
    }
  }

  void run() const {
    for (const Exchange& exchange : check_.model.exchanges()) {
      if (exchange.part->ack_outcome == Outcome::ok)
        check_.totals.acknowledgements += exchange.part->acks.size();
    }
    for (const ShareDeadLetter& letter : group_.dead_letters) {
      if (is_mine(letter)) check_dead_letter(letter);
    }
    if (!group_.drained_at) return;

    for (const LogOperation& read : check_.history.operations) {
      if (!read.final_read || read.outcome != Outcome::ok) continue;
      for (const LogRecord& record : check_.history.polled_by(read)) {
        if (is_mine(record)) check_record(record);
      }
    }
  }

 private:
  /// What has happened to one record. Each member's acknowledgement is about the last record that
  /// it has got at that offset.
  struct Life {
    bool is_accepted = false;
    bool is_rejected = false;
    bool is_in_doubt = false;
    bool may_be_rejected = false;
    std::int64_t most_attempts = 0;
  };

  bool is_mine(const auto& fact) const { return fact.partition == check_.subscription.partition; }

  const LogOperation* sender_of(std::int64_t value) const {
    const auto sent = check_.log.by_value.find(value);
    return sent == check_.log.by_value.end() ? nullptr
                                             : &check_.history.operations[sent->second->writer];
  }

  Life life_of(std::int64_t offset, std::int64_t value, const LogOperation& writer) const {
    const RecordTrail& all = check_.model.trail(offset);
    RecordTrail own;
    for (const Hold& hold : all.holds) {
      if (hold.delivery.value == value) own.holds.push_back(hold);
    }
    Life life{.most_attempts = check_.model.most_attempts(own, writer.invoked, no_deadline)};

    for (const Acknowledgement& ack : all.acks) {
      const Hold* last = nullptr;
      for (const Hold& hold : all.holds) {
        if (hold.by < ack.by && hold.by->request->member == ack.by->request->member) last = &hold;
      }
      if (!ack.finishes() || ack.outcome == Outcome::fail) continue;
      if (last == nullptr || last->delivery.value != value) continue;
      const bool rejects = ack.type == ShareAckType::reject;
      life.may_be_rejected |= rejects;
      if (ack.outcome != Outcome::ok) {
        life.is_in_doubt = true;
      } else {
        (rejects ? life.is_rejected : life.is_accepted) = true;
      }
    }
    return life;
  }

  // A letter for a lost record must not have the value of the one that has got its offset.
  void check_dead_letter(const ShareDeadLetter& letter) const {
    const LogOperation* writer = letter.value ? sender_of(*letter.value) : nullptr;
    if (writer == nullptr) return;
    ++check_.totals.dead_letters;
    const Life life = life_of(letter.offset, *letter.value, *writer);
    if (!life.may_be_rejected && life.most_attempts < group_.delivery_limit)
      check_.report(
          anomaly::share_dead_letter, "needless", letter.offset, letter.read_at,
          say("has a dead letter with value {}, although that record was neither rejected "
              "nor out of attempts",
              part::Value{*letter.value}));
  }

  // A letter without a copy can only be told by its offset.
  bool has_letter(const LogRecord& record) const {
    return letters_.contains({record.offset, record.value}) ||
           letters_.contains({record.offset, std::nullopt});
  }

  void check_record(const LogRecord& record) const {
    const QueueLog& log = check_.log;
    const LogOperation* writer = sender_of(record.value);
    const bool is_kept = record.offset >= log.kept_from || log.survivors.contains(record.offset);
    if (writer == nullptr || record.offset < from_ || !is_kept) return;
    // A transaction whose marker is lost stays open, and the group must not pass it.
    const bool is_passed = last_ != nullptr && record.offset < last_->start_offset;
    if (group_.read_committed && log.has_transactions &&
        (!is_passed || writer->outcome != Outcome::ok))
      return;

    ShareTotals& totals = check_.totals;
    ++totals.records;
    const Life life = life_of(record.offset, record.value, *writer);
    const bool is_exhausted = life.most_attempts >= group_.delivery_limit;
    const bool is_lost = is_passed || (last_ != nullptr && last_->lag == 0);
    ++check_.dropped.records;
    const bool may_be_accepted = life.is_accepted || (life.is_in_doubt && !life.is_rejected);
    if (!may_be_accepted && (life.is_rejected || is_exhausted || is_lost) && !has_letter(record))
      check_.count_dropped();

    if (life.is_accepted) {
      ++totals.accepted;
    } else if (life.is_rejected || life.is_in_doubt) {
      ++(life.is_rejected ? totals.rejected : totals.in_doubt);
    } else if (is_exhausted) {
      ++totals.exhausted;
      check_.report(anomaly::share_exhausted, "", record.offset, *group_.drained_at,
                    say("was never accepted or rejected: the group allows {} attempts",
                        group_.delivery_limit));
    } else {
      check_.report(is_lost ? anomaly::share_lost : anomaly::share_stuck, "", record.offset,
                    *group_.drained_at,
                    say("has the value {} at the end. That record was never accepted or rejected, "
                        "and had at most {} of {} attempts, but {}",
                        part::Value{record.value}, life.most_attempts, group_.delivery_limit,
                        is_lost ? "the group counts it as finished" : "no fetch returns it"));
    }
  }

  const QueueCheck& check_;
  const ShareGroupHistory& group_;
  std::int64_t from_;                    // The first offset that must be finished.
  const ShareProgress* last_ = nullptr;  // The progress after the drain.
  std::set<std::pair<std::int64_t, std::optional<std::int64_t>>> letters_;  // Offsets and values.
};

}  // namespace

void check_lossy_log(const QueueCheck& check) { LossyLog(check).run(); }

}  // namespace faultline::checkers::shares
