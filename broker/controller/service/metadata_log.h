// MetadataLog: applies the quorum's log to an image of the cluster. Every node has a MetadataLog,
// whatever its role: brokers follow the image, and a new controller starts from it.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "broker/metadata/image.h"
#include "quorum/node/state_machine.h"
#include "runtime/sync.h"

namespace faultline::control {

class MetadataLog final : public quorum::StateMachine {
 public:
  /// Returns the metadata that are committed and applied on this node. They can change whenever the
  /// caller suspends.
  const metadata::ClusterImage& image() const { return image_; }
  /// Returns the position of the last entry in the image.
  const raft::Position& position() const { return position_; }

  /// `listener` is called when something was applied, and when the quorum's leader has changed. It
  /// must not suspend or propose anything. It stays registered as long as the quorum's node runs.
  void on_change(std::function<void()> listener) { listeners_.push_back(std::move(listener)); }
  /// `listener` is called with the records of each committed entry, before they change image(). It
  /// must not suspend. It does not see the changes that come as a snapshot.
  void on_records(std::function<void(const std::vector<metadata::Record>&)> listener) {
    records_listeners_.push_back(std::move(listener));
  }
  /// Like on_records(), but `listener` is called before those listeners, and may yield. The image
  /// does not change meanwhile.
  void preview_records(std::function<void(const std::vector<metadata::Record>&)> listener) {
    records_listeners_.push_front(std::move(listener));
  }
  /// Suspends until image().applied() is at least `applied`. Errors: timed_out, cancelled.
  Result<> wait_applied(std::int64_t applied, Time deadline);

  /// Suspends until `holds()` returns true, and checks it again after each change. Errors:
  /// timed_out, cancelled.
  Result<> wait_until(const std::function<bool()>& holds, Time deadline) {
    return changed_.wait_until(holds, deadline);
  }

  Result<> check_command(const Slice& command) const override;
  Result<> check_snapshot(const Slice& snapshot) const override;
  Result<> reset(const raft::Position& last, const Slice& snapshot) override;
  Result<> apply(const raft::Entry& entry) override;
  bool yields_in_apply() const override { return true; }
  quorum::SnapshotPieces snapshot() override;
  void stepped() override;
  std::string registered_address(raft::NodeId node) const override;

 private:
  metadata::ClusterImage image_;
  raft::Position position_;
  std::vector<std::function<void()>> listeners_;
  // This is a list, because a listener may be added while another one yields.
  std::list<std::function<void(const std::vector<metadata::Record>&)>> records_listeners_;
  Condition changed_;
};

}  // namespace faultline::control
