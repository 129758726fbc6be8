// Generates arbitrary histories that contain every anomaly, and valid histories that a correct log
// could produce. Also plants anomalies in valid histories.
#pragma once

#include <string_view>
#include <vector>

#include "base/random.h"
#include "checkers/history.h"

namespace faultline::checkers {

/// Returns up to 14 operations of 3 processes on 2 partitions, with offsets and values sampled from
/// a small set. No value is sent twice.
LogHistory nonsense_history(RandomStream& random);

/// Returns a history of 3 producers and 3 consumers on 2 correct partitions, with indefinite and
/// failed sends, seeks, and final reads.
LogHistory sound_history(RandomStream& random);

/// A way to plant an anomaly in a valid history. If the history offers no opportunity, `apply`
/// returns false and changes nothing.
struct Plant {
  std::string_view anomaly;
  bool (*apply)(LogHistory& history, RandomStream& random);
};
const std::vector<Plant>& plants();

}  // namespace faultline::checkers
