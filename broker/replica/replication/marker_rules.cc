#include "broker/replica/replication/marker_rules.h"

#include "broker/catalog/bugs.h"

namespace faultline::replication {

MarkerVerdict check_marker(const Marker& marker, const ProducerEntry* entry) {
  if (entry == nullptr) return marker.by_operator ? MarkerVerdict::needless : MarkerVerdict::append;
  if (marker.epoch < entry->epoch) return MarkerVerdict::invalid_producer_epoch;
  const MarkerSource& last = entry->last_marker;
  if (marker.source.coordinator_epoch < last.coordinator_epoch)
    return MarkerVerdict::coordinator_fenced;
  if (marker.epoch > entry->epoch)
    return marker.by_operator ? MarkerVerdict::invalid_producer_epoch : MarkerVerdict::append;

  // From here on, the marker has the producer's current epoch.
  const bool open = entry->transaction_start.has_value();
  if (marker.by_operator) return open ? MarkerVerdict::append : MarkerVerdict::needless;
  // Known bug: the leader appends any marker with the producer's current epoch.
  if (bug(bugs::late_marker)) return MarkerVerdict::append;
  if (marker.bumps_epoch)
    return open ? MarkerVerdict::invalid_producer_epoch : MarkerVerdict::needless;

  const bool copy = marker.source.coordinator_epoch == last.coordinator_epoch &&
                    marker.source.decision_offset >= 0 &&
                    marker.source.decision_offset <= last.decision_offset;
  return copy ? MarkerVerdict::needless : MarkerVerdict::append;
}

}  // namespace faultline::replication
