#include "broker/server/handlers/share/share_poll.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/quotas/broker_quotas.h"
#include "broker/server/handlers/quotas/handlers.h"

namespace faultline {
namespace {

class SharePoll : ShareFetchCall {
 public:
  explicit SharePoll(const ShareFetchCall& call) : ShareFetchCall(call) {}
  ~SharePoll() {
    for (Target& target : targets_) detach(target);
  }
  SharePoll(const SharePoll&) = delete;
  SharePoll& operator=(const SharePoll&) = delete;

  /// Errors: cancelled.
  Result<> run() {
    constexpr std::size_t bytes_per_target = 512;
    held_bytes_ = session.partitions.size() * bytes_per_target;
    TRY(memory.grow(held_bytes_));
    if (!is_wanted() || session.partitions.empty()) return {};
    bytes_left_ = share_fetch_allowance(context.caller, response_bytes_limit());
    if (bytes_left_ == 0) return {};

    // The partitions take turns to be the first, because the first may fill the response.
    for (const auto& [id, entry] : session.partitions) targets_.push_back({id, entry.added});
    const auto first = static_cast<std::ptrdiff_t>((number - 1) % targets_.size());
    std::rotate(targets_.begin(), targets_.begin() + first, targets_.end());
    return poll();
  }

  void report(ShareResults& results) {
    std::size_t bytes = 0;
    for (Target& target : targets_) {
      const bool has_error = !target.outcome;
      bool is_listed = has_error || !target.delivery.acquired.empty();
      if (const auto entry = session.partitions.find(target.id);
          entry != session.partitions.end()) {
        is_listed |= std::exchange(entry->second.must_be_listed, has_error);
        entry->second.was_led |= target.source && target.source->lease().was_ever_renewed();
      }
      if (!is_listed) continue;

      auto& result = results[target.id];
      if (has_error) result.error_code = target.outcome.error().code;
      if (has_error && !target.outcome.error().message.empty())
        result.error_message = target.outcome.error().message;
      result.acquired_records = std::move(target.delivery.acquired);
      result.records = std::move(target.delivery.records);
      bytes += result.records.size();
      if (Meters* meters = context.broker.meters(); meters != nullptr && !result.records.empty())
        meters->topic(target.id.topic_id).bytes_out += result.records.size();
    }
    charge_share_fetch(context.caller, bytes);
  }

 private:
  struct Target {
    TopicIdPartition id;
    Time added;
    std::shared_ptr<share::SharePartition> source{};
    std::optional<std::int64_t> next_offset{};  // It is set if records may be acquired now.
    Outcome<> outcome{};
    share::Delivery delivery{};
  };
  struct Readiness {
    std::size_t bytes = 0;
    bool awaits_store = false;
  };

  std::size_t response_bytes_limit() const {
    constexpr std::int32_t bytes_max = 8 << 20;
    return static_cast<std::size_t>(
        std::min({request.max_bytes, context.broker.config().fetch_max_bytes, bytes_max}));
  }

  bool is_wanted() const {
    return !session.has_ended && session.fetches == number && !context.caller.polls.ended();
  }

  Result<> poll() {
    // A fetch may exceed the clients' usual wait only while no other request needs its memory.
    constexpr Duration usual_wait = 500ms;
    const LongPolls::Registration registration(context.caller.polls, changed_);
    const std::size_t min_bytes =
        std::min(static_cast<std::size_t>(std::max(request.min_bytes, 0)), bytes_left_);

    for (; is_wanted(); maybe_yield()) {
      changed_.reset();
      const Readiness found = readiness();
      const Time now = context.env.clock.now();
      const bool is_due = now >= deadline || has_error_ || min_bytes == 0;
      if (is_due || found.bytes >= min_bytes) TRY(acquire());
      if (demand_.max_records < records_max_) return {};

      // A read that has only skipped aborted records or gaps has changed the window.
      const bool is_unfinished = found.awaits_store || (found.bytes > 0 && changed_.is_set());
      Time end = is_due || has_error_ ? now : deadline;
      if (is_unfinished && end <= now) end = store_deadline;
      if (now >= end) return {};
      if (now >= after(arrived, usual_wait) && context.caller.memory.contended()) return {};
      const Result<> woken = changed_.wait(std::min(end, after(now, usual_wait)));
      if (!woken && woken.error() != Errc::timed_out) return woken;
    }
    return {};
  }

  Readiness readiness() {
    // A member that gets no records would otherwise never notice that the offsets were reset.
    constexpr Duration idle_check_interval = 5s;
    Readiness found;
    bool is_turn_taken = false;
    const Outcome<> may_cause_letters = check_dead_letter_right(context, session.group);
    for (Target& target : targets_) {
      target.next_offset.reset();
      if (target.outcome) target.outcome = may_cause_letters;
      if (target.outcome) target.outcome = attach(target);
      has_error_ |= !target.outcome;
      if (!target.outcome) continue;

      // A reset needs an empty group, so a partition that is new in a session may have had one.
      share::SharePartition& source = *target.source;
      const auto offset = source.window() == nullptr ? std::nullopt : source.next_offset();
      const Duration age_max = offset ? share::Lease::term : idle_check_interval;
      source.renew_lease(std::max(target.added, arrived - age_max));
      const share::Lease& lease = source.lease();
      if (!lease.was_renewed_since(target.added) || (offset && !lease.covers(arrived))) {
        found.awaits_store = true;
        // The later partitions wait too. Otherwise only those with recent writes would be served.
        is_turn_taken |= offset && !source.is_store_failing();
      } else if (offset && !is_turn_taken) {
        target.next_offset = offset;
        found.bytes += source.partition().readable_bytes(*offset, source.reader());
      }
    }
    return found;
  }

  /// Gives `target` an open share-partition.
  Outcome<> attach(Target& target) {
    const std::shared_ptr<Partition> partition = TRY(readable_leader(context, target.id));
    if (target.source) {
      Outcome<> open = target.source->check_open();
      if (open || open.error().code != ErrorCode::fenced_state_epoch) return open;
      detach(target);
    }
    target.source = TRY(context.broker.shares().open(session.group, partition));
    target.source->watchers().add(changed_, Reader::consumer);
    target.source->partition().watchers().add(changed_, Reader::consumer);
    return {};
  }

  void detach(Target& target) {
    if (!target.source) return;
    target.source->watchers().remove(changed_);
    target.source->partition().watchers().remove(changed_);
    target.source.reset();
  }

  Result<> acquire() {
    constexpr std::size_t partition_bytes_max = 4 << 20;  // A read is verified in one step.
    const share::Sender sender{session.group, session.member, session.principal,
                               client_id_of(*context.caller.throttle.responding)};
    for (Target& target : targets_) {
      if (demand_.max_records <= 0 || bytes_left_ == 0) break;
      if (!target.next_offset || !target.source->check_open()) continue;
      const std::optional<std::int64_t> offset = target.source->next_offset();
      if (!offset) continue;

      const bool is_first = demand_.max_records == records_max_;
      const std::size_t max_bytes = std::min(bytes_left_, partition_bytes_max);
      const std::size_t first_bytes_max =
          is_first ? target.source->partition().log().batch_bytes_max(*offset) : 0;
      if (const std::size_t bytes = std::max(max_bytes, first_bytes_max); !memory.try_grow(bytes)) {
        if (!is_first) break;
        // Requests that hold memory while they wait for more could deadlock.
        memory.correct_to(0);
        TRY(memory.grow(held_bytes_ + bytes));
      }
      take(target, target.source->fetch(sender, demand_, max_bytes, first_bytes_max,
                                        [this] { return is_wanted(); }));
      memory.correct_to(held_bytes_);
      maybe_yield();
    }
    return {};
  }

  void take(Target& target, Outcome<share::Delivery> fetched) {
    if (!fetched) {
      if (fetched.error().code == ErrorCode::fenced_state_epoch) return;
      target.outcome = fetched.error();
      has_error_ = true;
      return;
    }
    target.delivery = *std::move(fetched);
    held_bytes_ += target.delivery.read_bytes;
    bytes_left_ -= std::min(bytes_left_, target.delivery.records.size());
    for (const protocol::AcquiredRecords& range : target.delivery.acquired)
      demand_.max_records -= range.last_offset - range.first_offset + 1;
  }

  std::vector<Target> targets_;
  /// The acknowledgements may have a type for each record, and must fit into one request.
  const std::int64_t records_max_ = std::min<std::int64_t>(
      request.max_records, static_cast<std::int64_t>(context.caller.elements_max / 4 + 1));
  share::Demand demand_{records_max_,
                        request.share_acquire_mode == protocol::ShareAcquireMode::record_limit,
                        request.batch_size};
  std::size_t bytes_left_ = 0;
  std::size_t held_bytes_ = 0;
  bool has_error_ = false;
  Event changed_;
};

}  // namespace

Outcome<std::shared_ptr<Partition>> readable_leader(HandlerContext context,
                                                    const TopicIdPartition& id) {
  const metadata::TopicImage* topic = context.broker.image().topic(id.topic_id);
  if (topic == nullptr) return ApiError(ErrorCode::unknown_topic_id);
  if (!may_read(context, topic->name)) return ApiError(ErrorCode::topic_authorization_failed);
  std::shared_ptr<Partition> partition =
      TRY(context.broker.replicas().partition(id.topic_id, id.partition));
  if (!partition->leads()) return ApiError(ErrorCode::not_leader_or_follower);
  return partition;
}

Outcome<> check_dead_letter_right(HandlerContext context, std::string_view group) {
  if (!is_checked(context)) return {};
  const std::string topic = context.broker.shares().dead_letter_topic(group);
  if (topic.empty() || may_write(context, topic)) return {};
  return ApiError(ErrorCode::topic_authorization_failed,
                  "a member needs the right Write on its group's dead-letter topic " + topic);
}

void poll_shares(const ShareFetchCall& call, ShareResults& results) {
  SharePoll poll(call);
  // A poll is cancelled only together with its connection.
  if (poll.run()) poll.report(results);
}

}  // namespace faultline
