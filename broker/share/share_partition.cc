#include "broker/share/share_partition.h"

#include <algorithm>
#include <set>
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/replica/replicas.h"
#include "broker/share/group_store.h"

namespace faultline::share {
namespace {

constexpr TracePoint share_loaded{"share.loaded", TraceLevel::info};
constexpr TracePoint share_state_unavailable{"share.state_unavailable", TraceLevel::warning};
constexpr TracePoint share_state_cut{"share.state_cut", TraceLevel::warning};
constexpr TracePoint share_closed{"share.closed", TraceLevel::info};

constexpr Duration unused_time_max = 60s;
constexpr Duration unused_load_time_max = 2s;  // The group may not even exist.
// Each share-partition is charged for this many ranges in advance, so a small window always works.
constexpr std::size_t prepaid_ranges = 32;
constexpr std::size_t bytes_per_share_partition = 2048;

std::size_t bytes_of(const Payer& payer) {
  return 192 + payer.principal.size() + payer.client_id.size();
}

}  // namespace

SharePartition::SharePartition(std::shared_ptr<GroupStore> group,
                               std::shared_ptr<Partition> partition)
    : group_(std::move(group)),
      commons_(group_->commons()),
      partition_(std::move(partition)),
      leader_epoch_(partition_->leader_epoch()),
      lease_wanted_since_(commons_.env.clock.now()),
      used_at_(lease_wanted_since_) {
  ENSURE(partition_->leads());
  charge();
}

SharePartition::~SharePartition() { group_->charge(charged_bytes_, 0); }

void SharePartition::charge() {
  const std::size_t ranges = std::max(window_ ? window_->ranges().capacity() : 0, prepaid_ranges);
  const std::size_t bytes = bytes_per_share_partition + ranges * sizeof(Range) + payer_bytes_;
  group_->charge(std::exchange(charged_bytes_, bytes), bytes);
}

Outcome<> SharePartition::check_open() {
  if (partition_->leader_epoch() != leader_epoch_) close(ErrorCode::not_leader_or_follower);
  if (why_closed_ != ErrorCode::none) return ApiError(why_closed_);
  return {};
}

void SharePartition::close(ErrorCode why) {
  if (why_closed_ != ErrorCode::none) return;
  why_closed_ = why;
  stored_.notify_all();
  watchers_.wake(Reader::consumer);
  if (!window_) return;
  commons_.env.trace.emit(
      share_closed,
      {{"group", group_->id()}, {"partition", partition_->name()}, {"why", to_string(why)}});
  observe({.kind = Decision::Kind::closed, .error = why});
}

void SharePartition::observe(const Decision& decision) {
  for (const auto& observer : commons_.observers)
    observer({decision, group_->id(), *partition_, leader_epoch_, state_epoch_,
              commons_.env.clock.now(), group_->rules(), *window_});
}

/// Carries out what follows from a change of the window.
void SharePartition::decided(const Decision& decision) {
  observe(decision);
  if (decision.error != ErrorCode::none) return;
  charge();
  if (needs_store()) group_->start_storing();
  if (window_->has(RecordState::archiving)) group_->start_dead_letters();
  watchers_.wake(Reader::consumer);
}

/// Applies what has happened without a request, so that no decision depends on the timer's delay.
void SharePartition::catch_up() {
  if (window_->follow_log_start(partition_->log_start_offset())) decided({Decision::Kind::trimmed});
  if (window_->expire(group_->rules(), commons_.env.clock.now()))
    decided({Decision::Kind::expired});
}

Outcome<std::uint64_t> SharePartition::acknowledge(const MemberId& member, Acknowledgements acks) {
  catch_up();
  used_at_ = commons_.env.clock.now();
  const std::size_t ranges_max =
      std::max(prepaid_ranges, window_->ranges().size() + group_->free_ranges());
  const Outcome<> applied =
      window_->acknowledge(member, acks, group_->rules(), used_at_, ranges_max);
  const ErrorCode error = applied ? ErrorCode::none : applied.error().code;
  if (error == ErrorCode::kafka_storage_error)
    commons_.replicas.limit_refusals().note(commons_.env, write_limits::shares, group_->id());

  decided({Decision::Kind::acknowledged, member.text(), acks, error});
  TRY(applied);
  // Even if nothing has changed, the success may rest on a start offset that is not stored yet.
  return window_->version();
}

Outcome<> SharePartition::wait_stored(std::uint64_t version, Time deadline) {
  const auto is_decided = [&] { return !check_open() || window_->stored_version() >= version; };
  if (!stored_.wait_until(is_decided, deadline))
    return ApiError(ErrorCode::coordinator_not_available, "the state could not be stored in time");
  if (!check_open())
    return ApiError(ErrorCode::not_leader_or_follower, "the leader or the state has changed");
  return {};
}

Outcome<> SharePartition::confirm(const MemberId& member, Acknowledgements acks,
                                  std::uint64_t version, Time deadline) {
  if (commons_.env.clock.now() < lease_.confirms_from() && !sleep_until(lease_.confirms_from()))
    return ApiError(ErrorCode::not_leader_or_follower);
  TRY(wait_stored(version, deadline));
  observe({Decision::Kind::confirmed, member.text(), acks});
  return {};
}

void SharePartition::release(const MemberId& member) {
  if (check_open() && window_ && window_->release(member, group_->rules()))
    decided({Decision::Kind::released, member.text()});
}

void SharePartition::finish_archiving(std::span<const Offsets> offsets) {
  if (!check_open()) return;
  window_->finish_archiving(offsets);
  decided({Decision::Kind::dead_lettered});
}

void SharePartition::note_payer(const Sender& sender) {
  if (!group_->rules().has_dead_letters) return;
  const auto [payer, is_new] = payers_.try_emplace(std::string(sender.member.text()));
  if (!is_new) payer_bytes_ -= bytes_of(payer->second);
  payer->second = {std::string(sender.principal), std::string(sender.client_id)};
  payer_bytes_ += bytes_of(payer->second);
}

Payer SharePartition::payer_of(const MemberId& member) const {
  const auto found = payers_.find(member.text());
  return found == payers_.end() ? Payer() : found->second;
}

void SharePartition::forget_idle_payers() {
  if (payers_.empty()) return;
  std::set<std::string_view> owners;
  for (const Range& range : window_->ranges()) owners.insert(range.owner.text());
  std::erase_if(payers_, [&](const auto& payer) {
    if (owners.contains(payer.first)) return false;
    payer_bytes_ -= bytes_of(payer.second);
    return true;
  });
  charge();
}

void SharePartition::note_letter_failure(std::string why) {
  if (letter_failure_.empty()) letters_fail_since_ = commons_.env.clock.now();
  letter_failure_ = std::move(why);
}

std::string SharePartition::why_stopped() {
  // A change of leader causes a few failures, which need no operator.
  constexpr Duration letter_failure_time_max = 2s;
  if (!check_open()) return {};
  if (is_store_failing() && store_error_ != ErrorCode::none)
    return "its state cannot be read or stored: " + std::string(to_string(store_error_));
  const bool has_lasted = commons_.env.clock.now() - letters_fail_since_ >= letter_failure_time_max;
  return has_lasted ? letter_failure_ : std::string();
}

Time SharePartition::tick() {
  if (!check_open()) return no_deadline;
  if (window_) {
    catch_up();
    forget_idle_payers();
    observe({Decision::Kind::checked});
    const bool has_work = window_->has(RecordState::acquired) ||
                          window_->has(RecordState::archiving) || needs_store();
    if (has_work || has_unstored_start()) return window_->next_expiry();
  }
  // The coordinator has everything, so closing loses nothing.
  if (commons_.env.clock.now() >= after(used_at_, window_ ? unused_time_max : unused_load_time_max))
    close(ErrorCode::fenced_state_epoch);
  return no_deadline;
}

void SharePartition::renew_lease(Time since) {
  used_at_ = commons_.env.clock.now();
  lease_wanted_since_ = std::max(lease_wanted_since_, since);
  if (needs_store()) group_->start_storing();
}

bool SharePartition::needs_store() {
  if (!check_open()) return false;
  return !window_ || window_->stored_version() < window_->version() ||
         !lease_.was_renewed_since(lease_wanted_since_);
}

Outcome<std::int64_t> SharePartition::initial_offset() {
  const std::string& reset = group_->config().share_auto_offset_reset;
  if (reset == "earliest") return partition_->log_start_offset();

  // The end is taken first, so that a record that arrives during the search is not skipped.
  constexpr std::int64_t latest = -1;
  const std::optional<std::int64_t> age_ms = reset_duration_ms(reset);
  const OffsetAndTimestamp end = TRY(partition_->find_offset(latest));
  if (!age_ms) return end.offset;
  const std::int64_t now_ms = to_unix_ms(commons_.env.clock.wall_now());
  const OffsetAndTimestamp found = TRY(partition_->find_offset(now_ms - std::min(now_ms, *age_ms)));
  return found.offset < 0 ? end.offset : found.offset;
}

protocol::ReadShareGroupStateRequest::Topic::Partition SharePartition::next_read() const {
  constexpr std::ptrdiff_t epochs_max = 256;
  std::vector<protocol::ShareLogEpoch> epochs;
  const auto add = [&](std::int32_t epoch, std::int64_t start) {
    // Only the replica that has led in an epoch without records knows of that epoch.
    if (!epochs.empty() && epochs.back().start_offset == start) epochs.pop_back();
    epochs.push_back({epoch, start});
  };
  for (const EpochStart& one : partition_->log().epoch_starts()) add(one.epoch, one.start_offset);
  if (epochs.empty() || epochs.back().epoch < leader_epoch_)
    add(leader_epoch_, partition_->log_end_offset());
  epochs.erase(epochs.begin(), epochs.end() - std::min(std::ssize(epochs), epochs_max));
  return {partition_->id().partition, leader_epoch_, std::move(epochs)};
}

Outcome<> SharePartition::load(const protocol::ReadShareGroupStateResponse::Topic::Partition& state,
                               Time sent) {
  ENSURE(!window_);
  if (state.cut_offset >= 0) {
    commons_.env.trace.emit(
        share_state_cut,
        {{"group", group_->id()},
         {"partition", partition_->name()},
         {"offset", state.cut_offset},
         {"why", "the log no longer has the records that the group got from this offset on"},
         {"effect", "the records that have these offsets now are delivered"}});
  }
  const bool has_start = state.start_offset >= 0;
  std::int64_t start = state.start_offset;
  if (!has_start) start = TRY(initial_offset());
  TRY(check_open());
  if (!Window::is_well_formed(start, state.state_batches))
    return ApiError(ErrorCode::corrupt_message);
  if (2 * state.state_batches.size() > prepaid_ranges + group_->free_ranges()) {
    commons_.replicas.limit_refusals().note(commons_.env, write_limits::shares, group_->id());
    return ApiError(ErrorCode::kafka_storage_error);
  }

  window_ = std::make_unique<Window>(start, state.state_batches, commons_.tally);
  state_epoch_ = state.state_epoch;
  failures_ = 0;
  if (leader_epoch_ > 0) lease_.take_over(commons_.env.clock.now());
  // A chosen start is written before any delivery. Otherwise the next leader would choose again,
  // and skip the records between the two choices.
  if (has_start) lease_.renew(sent);
  // With "earliest", the next leader makes the same choice, so there is nothing to forget.
  defers_start_ = !has_start && !commons_.config.own.stores_share_start &&
                  group_->config().share_auto_offset_reset != "earliest";

  reachable(probes::share_state_loaded);
  commons_.env.trace.emit(share_loaded, {{"group", group_->id()},
                                         {"partition", partition_->name()},
                                         {"start", start},
                                         {"state_epoch", state_epoch_}});
  decided({Decision::Kind::loaded});
  return {};
}

protocol::WriteShareGroupStateRequest::Topic::Partition SharePartition::next_write() {
  written_version_ = window_->version();
  return {.partition = partition_->id().partition,
          .state_epoch = state_epoch_,
          .leader_epoch = leader_epoch_,
          .start_offset = has_unstored_start() ? -1 : window_->start(),
          .state_batches = window_->unstored()};
}

void SharePartition::store_failed(ErrorCode error) {
  // The pauses begin short, because a coordinator whose process has ended is replaced at once.
  constexpr Duration pause_step = 5ms;
  constexpr Duration pause_max = 500ms;
  constexpr Duration warning_interval = 30s;
  reachable(probes::share_write_retried);
  ++commons_.state_failures;
  const Time now = commons_.env.clock.now();
  if (++failures_ == 1) {
    warns_at_ = after(now, warning_interval);
    store_error_ = ErrorCode::none;
  }
  retry_at_ = after(now, std::min<Duration>(failures_ * pause_step, pause_max));

  if (now < warns_at_) return;
  warns_at_ = after(now, warning_interval);
  store_error_ = error;
  commons_.env.trace.emit(
      share_state_unavailable,
      {{"group", group_->id()}, {"partition", partition_->name()}, {"error", to_string(error)}});
}

void SharePartition::stored(Time sent) {
  if (!check_open()) return;
  const bool was_awaited = !lease_.was_renewed_since(lease_wanted_since_);
  window_->mark_stored(written_version_);
  failures_ = 0;
  lease_.renew(sent);
  reachable(probes::share_state_written);
  observe({Decision::Kind::stored});
  stored_.notify_all();
  if (was_awaited) watchers_.wake(Reader::consumer);
}

}  // namespace faultline::share
