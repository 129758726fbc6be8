// Compares the window with a model that has one entry for each offset. Members fetch, acknowledge
// and leave at random, while time passes, the log's start moves, and leaders change. Writes of the
// state are lost, repeated and reordered.
#include <algorithm>

#include "base/random.h"
#include "broker/catalog/bugs.h"
#include "broker/share/delivery/window.h"
#include "catch2.h"
#include "tier.h"

namespace faultline::share {
namespace {

class RandomDeliveries {
 public:
  explicit RandomDeliveries(std::uint64_t seed) : random_(seed) {
    rules_.lock_duration = 3s;
    rules_.delivery_limit = static_cast<std::int32_t>(random_.between(2, 6));
    rules_.locks_max = static_cast<std::int32_t>(random_.between(1, 20));
    rules_.has_dead_letters = random_.chance({1, 2});
    for (std::int64_t first = 0; first < log_end; first = log_.back().last + 1) {
      const std::int64_t last = std::min(first + random_.between(0, batch_max - 1), log_end - 1);
      log_.push_back({{first, last}, random_.chance({7, 8})});
    }
    fail_over();
  }

  bool holds() {
    for (int i = 0; i < 150 && is_sound_; ++i) {
      act();
      compare();
    }
    for (int i = 0; i < 1000 && is_sound_ && window_->start() < log_end; ++i) {
      fetch(MemberId("a"));
      pass(rules_.lock_duration);
      write_dead_letters();
    }
    compare();
    return is_sound_ && window_->start() == log_end;
  }

 private:
  using enum RecordState;
  using Type = protocol::AcknowledgeType;
  static constexpr std::int64_t log_end = 40;
  static constexpr std::int64_t batch_max = 6;

  struct Write {
    std::int64_t start;
    std::vector<protocol::ShareStateBatch> batches;
  };

  Range& at(std::int64_t offset) { return model_.at(static_cast<std::size_t>(offset)); }
  Range& stored_at(std::int64_t offset) { return store_.at(static_cast<std::size_t>(offset)); }
  auto span_of(std::int64_t offset) const {
    return std::ranges::lower_bound(log_, offset, {}, &LogSpan::last);
  }
  RecordState failed() const { return rules_.has_dead_letters ? archiving : archived; }
  void end_attempt(Range& record) const {
    record.state = record.count < rules_.delivery_limit ? available : failed();
  }

  void act() {
    const MemberId member(random_.chance({2, 3}) ? "a" : "b");
    const std::uint64_t choice = random_.below(40);
    if (choice < 8) return fetch(member);
    if (choice < 26) return acknowledge(member);
    if (choice < 30) return pass(1s);
    if (choice < 35) return write();
    if (choice < 37) return write_dead_letters();
    if (choice == 37) return fail_over();
    if (choice == 38) return trim(std::min(log_end, log_start_ + random_.between(0, 6)));
    window_->release(member, rules_);
    for (Range& record : model_) {
      if (record.state == acquired && record.owner == member) end_attempt(record);
    }
  }

  void fetch(const MemberId& member) {
    Demand demand{random_.between(1, 12)};
    demand.is_strict = random_.chance({1, 2});
    demand.batch_size = random_.between(0, 8);
    const std::optional<Offsets> wanted = window_->wanted(demand, rules_, log_end);
    if (!wanted) return;
    const std::int64_t read_last = random_.between(wanted->first, log_end - 1);
    const std::span<const LogSpan> read(span_of(wanted->first), span_of(read_last) + 1);

    const std::uint64_t version = window_->version();
    std::int64_t records = 0;
    std::int64_t next = 0;
    bool has_last_attempt = false;
    for (const auto& [first, last, count] : window_->acquire(member, demand, read, rules_, now_)) {
      is_sound_ &= first >= next && last <= read.back().last;
      for (; next < first; ++next)
        is_sound_ &= at(next).state != available || !span_of(next)->is_deliverable;
      for (; next <= last; ++next, ++records) {
        Range& record = at(next);
        is_sound_ &= record.state == available && span_of(next)->is_deliverable;
        is_sound_ &= count == record.count + 1 && count <= rules_.delivery_limit;
        record = {{}, acquired, count, {}, false, member, now_ + rules_.lock_duration};
      }
      has_last_attempt |= count > 2 && count == rules_.delivery_limit;
    }
    is_sound_ &= records > 0 || window_->version() > version;
    is_sound_ &= !demand.is_strict || records <= demand.max_records;
    is_sound_ &= !has_last_attempt || records == 1;
    is_sound_ &= records == 0 || next - window_->start() < rules_.locks_max + batch_max;
  }

  void acknowledge(const MemberId& member) {
    protocol::AcknowledgementBatch batch;
    batch.first_offset =
        std::min(log_end - 1, random_.between(window_->start() - 1, window_->end()));
    batch.last_offset = std::min(log_end - 1, batch.first_offset + random_.between(0, 2));
    const std::int64_t lowest = std::max(window_->start(), log_start_);
    const std::vector<Range> before = model_;
    bool is_owner = true;
    for (std::int64_t offset = batch.first_offset; offset <= batch.last_offset; ++offset) {
      const Type type = batch.acknowledge_types.emplace_back(static_cast<Type>(random_.below(5)));
      if (offset < lowest) continue;
      Range& record = at(offset);
      is_owner &= record.state == acquired && record.owner == member;
      if (type == Type::gap) record.state = archived;
      if (type == Type::accept) record.state = acknowledged;
      if (type == Type::release) end_attempt(record);
      if (type == Type::reject) record.state = failed();
      if (type == Type::renew) record.deadline = now_ + rules_.lock_duration;
    }
    if (!is_owner) model_ = before;
    is_sound_ &= window_->acknowledge(member, {&batch, 1}, rules_, now_).has_value() == is_owner;
  }

  void pass(Duration time) {
    now_ += time;
    window_->expire(rules_, now_);
    Time next = no_deadline;
    for (Range& record : model_) {
      if (record.state == acquired && record.deadline <= now_) end_attempt(record);
      if (record.state == acquired) next = std::min(next, record.deadline);
    }
    is_sound_ &= window_->next_expiry() == next;
  }

  void trim(std::int64_t log_start) {
    log_start_ = log_start;
    window_->follow_log_start(log_start);
    for (std::int64_t offset = 0; offset < log_start; ++offset) {
      if (at(offset).state <= acquired) at(offset).state = archived;
    }
  }

  void write_dead_letters() {
    std::vector<Offsets> written;
    for (std::int64_t offset = 0; offset < log_end && is_sound_; ++offset) {
      if (at(offset).state != archiving) continue;
      written.push_back({offset, offset});
      at(offset).state = archived;
    }
    window_->finish_archiving(written);
  }

  void store(const Write& write) {
    stored_start_ = std::max(stored_start_, write.start);
    for (const auto& [first, last, state, count] : write.batches) {
      for (std::int64_t offset = first; offset <= last; ++offset) {
        Range& record = stored_at(offset);
        record.state = std::max(record.state, RecordState{state});
        record.count = std::max(record.count, count);
      }
    }
  }

  // After a successful write, the store has all but the locks, whichever older write comes later.
  void write() {
    writes_.push_back({window_->start(), window_->unstored()});
    is_sound_ &= Window::is_well_formed(window_->start(), writes_.back().batches);
    const bool succeeds = random_.chance({1, 2});
    if (succeeds) store(writes_.back());
    store(writes_[random_.below(writes_.size())]);
    if (!succeeds) return;

    window_->mark_stored(window_->version());
    is_sound_ &= window_->unstored().empty();
    for (std::int64_t offset = stored_start_; offset < log_end; ++offset) {
      Range record = at(offset);
      if (record.state == acquired) record = {{}, available, --record.count};
      if (span_of(offset)->is_deliverable) is_sound_ &= is_same(record, stored_at(offset));
    }
  }

  void fail_over() {
    writes_.clear();
    model_ = store_;
    std::vector<protocol::ShareStateBatch> batches;
    for (std::int64_t offset = 0; offset < log_end; ++offset) {
      Range& record = at(offset);
      if (offset < stored_start_) {
        record.state = archived;
      } else if (!is_same(record, {})) {
        batches.push_back({offset, offset, static_cast<std::int8_t>(record.state), record.count});
      }
    }
    window_ = std::make_unique<Window>(stored_start_, batches, tally_);
    trim(log_start_);
  }

  static bool is_same(const Range& a, const Range& b) {
    if (a.state != b.state || a.count != b.count) return false;
    return a.state != acquired || (a.owner == b.owner && a.deadline == b.deadline);
  }

  void compare() {
    for (std::int64_t offset = 0; offset < log_end; ++offset) {
      if (!span_of(offset)->is_deliverable) continue;
      const auto range = std::ranges::lower_bound(window_->ranges(), offset, {}, &Range::last);
      const Range actual = offset < window_->end() && offset >= window_->start() ? *range : Range();
      is_sound_ &=
          offset < window_->start() ? at(offset).is_finished() : is_same(at(offset), actual);
    }
  }

  RandomStream random_;
  Rules rules_;
  Tally tally_;
  Time now_{};
  std::vector<LogSpan> log_;
  std::int64_t log_start_ = 0;
  std::unique_ptr<Window> window_;
  std::vector<Range> model_;
  std::vector<Range> store_ = std::vector<Range>(log_end);
  std::int64_t stored_start_ = 0;
  std::vector<Write> writes_;
  bool is_sound_ = true;
};

std::uint64_t first_failing_seed() {
  for (std::uint64_t seed = 1; seed <= for_this_tier(1000U); ++seed) {
    if (!RandomDeliveries(seed).holds()) return seed;
  }
  return 0;
}

}  // namespace

TEST_CASE("share: each record has one owner at a time, is finished once, and is stored that way") {
  CHECK(first_failing_seed() == 0);
  for (const Bug* known : {&bugs::kafka_19476, &bugs::kafka_19954, &bugs::kafka_19859}) {
    CAPTURE(known->name);
    const ArmedBugs armed({known});
    CHECK(first_failing_seed() != 0);
  }
}

}  // namespace faultline::share
