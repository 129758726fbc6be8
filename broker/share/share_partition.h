// SharePartition: one partition for one share group, on the partition's leader. It reads the log
// for its Window, and wakes the requests that wait for records or for the store.
//
// It belongs to one leader epoch and one state epoch, and closes when either ends. The next fetch
// then loads the state again. Requests hold it by shared_ptr, because it may close while they wait.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/replica/partition.h"
#include "broker/share/delivery/lease.h"
#include "broker/share/delivery/sessions.h"
#include "broker/share/host.h"

namespace faultline::share {

class GroupStore;

struct Delivery {
  std::vector<protocol::AcquiredRecords> acquired;
  protocol::Records records;   // The batches from the first acquired offset to the last.
  std::size_t read_bytes = 0;  // The memory that `records` may keep alive.
};

class SharePartition {
 public:
  /// Requires: this broker leads `partition`.
  SharePartition(std::shared_ptr<GroupStore> group, std::shared_ptr<Partition> partition);
  ~SharePartition();
  SharePartition(const SharePartition&) = delete;
  SharePartition& operator=(const SharePartition&) = delete;

  Partition& partition() const { return *partition_; }
  std::int32_t leader_epoch() const { return leader_epoch_; }
  /// Returns nullptr until the state is loaded.
  const Window* window() const { return window_.get(); }
  const Lease& lease() const { return lease_; }
  /// They are woken by each change of the window, the lease or check_open().
  Watchers& watchers() { return watchers_; }
  /// Errors: NOT_LEADER_OR_FOLLOWER; FENCED_STATE_EPOCH (the state must be loaded again);
  /// UNKNOWN_TOPIC_OR_PARTITION (the coordinator has no such state).
  Outcome<> check_open();
  void close(ErrorCode why);
  /// Returns whether only this object knows where the group began. That requires a broker without
  /// OwnFeatures::stores_share_start, and ends with the first change that has to be stored.
  bool has_unstored_start() const { return defers_start_ && window_->version() == 0; }

  // --- fetching (share_partition_fetch.cc); these require window() ---

  /// Returns the first offset that a fetch would get now.
  std::optional<std::int64_t> next_offset();
  Reader reader() const;
  /// Reads at most `max_bytes`, and then locks records for `sender` if `is_wanted()` still holds.
  /// A first batch of up to `first_bytes_max` is read in any case. Suspends.
  /// Errors: as check_open() and Partition::read().
  Outcome<Delivery> fetch(const Sender& sender, Demand demand, std::size_t max_bytes,
                          std::size_t first_bytes_max, const std::function<bool()>& is_wanted);

  // --- the end of locks ---

  /// Returns the version for confirm(). Requires: window(). Errors: as Window::acknowledge().
  Outcome<std::uint64_t> acknowledge(const MemberId& member, Acknowledgements acks);
  /// Suspends until the member may be told that `acks` have succeeded.
  /// Errors: NOT_LEADER_OR_FOLLOWER, COORDINATOR_NOT_AVAILABLE. The outcome is then unknown.
  Outcome<> confirm(const MemberId& member, Acknowledgements acks, std::uint64_t version,
                    Time deadline);
  /// Suspends. Errors: as confirm().
  Outcome<> wait_stored(std::uint64_t version, Time deadline);
  void release(const MemberId& member);
  void finish_archiving(std::span<const Offsets> offsets);
  /// Expires locks, and closes a share-partition that is no longer used. Returns the next expiry.
  Time tick();

  // --- dead letters ---

  Payer payer_of(const MemberId& member) const;
  /// Call this after each attempt to write letters, with an empty text if it has not failed.
  void note_letter_failure(std::string why);
  /// Returns why this share-partition has made no progress for some time, or an empty text.
  std::string why_stopped();

  // --- the store ---

  /// Has the lease renewed at `since` or later, in the background.
  void renew_lease(Time since);
  /// Whether GroupStore has to read or write.
  bool needs_store();
  /// Requires: check_open().
  protocol::ReadShareGroupStateRequest::Topic::Partition next_read() const;
  /// Takes the response to a read that was sent at `sent`. Suspends to apply the group's
  /// share.auto.offset.reset. Errors: any; the read must be repeated.
  Outcome<> load(const protocol::ReadShareGroupStateResponse::Topic::Partition& state, Time sent);
  protocol::WriteShareGroupStateRequest::Topic::Partition next_write();
  /// Call this when the last next_write(), sent at `sent`, has succeeded.
  void stored(Time sent);
  /// Call this when a read or a write has failed. The next one is due at retry_at().
  void store_failed(ErrorCode error);
  bool is_store_failing() const { return failures_ > 0; }
  Time retry_at() const { return retry_at_; }

 private:
  struct LogPart;

  Outcome<std::int64_t> initial_offset();
  std::optional<Offsets> wanted(Demand& demand);
  Outcome<LogPart> read(Offsets offsets, std::size_t max_bytes, std::size_t first_bytes_max);
  void catch_up();
  void decided(const Decision& decision);
  void observe(const Decision& decision);
  void charge();
  void note_payer(const Sender& sender);
  void forget_idle_payers();

  // These members never change.
  const std::shared_ptr<GroupStore> group_;
  Commons& commons_;
  const std::shared_ptr<Partition> partition_;
  const std::int32_t leader_epoch_;
  // These members change, and exist only in memory.
  std::unique_ptr<Window> window_;
  std::int32_t state_epoch_ = -1;
  bool defers_start_ = false;  // It is set only together with `window_`.
  ErrorCode why_closed_ = ErrorCode::none;
  Lease lease_;
  Time lease_wanted_since_;
  Time used_at_;
  std::int64_t failures_ = 0;  // Reads and writes that have failed in a row.
  Time retry_at_ = Time::min();
  Time warns_at_{};
  ErrorCode store_error_ = ErrorCode::none;  // It is set while the failures are being logged.
  std::map<std::string, Payer, std::less<>> payers_;  // By member id.
  std::size_t payer_bytes_ = 0;
  std::string letter_failure_;
  Time letters_fail_since_{};
  std::uint64_t written_version_ = 0;  // The version of the last next_write().
  std::size_t charged_bytes_ = 0;
  std::size_t batch_bytes_ = 0;  // The size of the last batch that was read.
  Mutex fetching_;               // Without it, all waiting members would read the same batches.
  Condition stored_;
  Watchers watchers_;
};

}  // namespace faultline::share
