// ClockFile keeps the broker's trusted time (broker/log/trusted_wall.h) from one start to the next,
// in the file `last-clock`. Without it, a start with a clock that is years ahead would expire every
// record and every committed offset within minutes.
#pragma once

#include <functional>
#include <optional>

#include "broker/log/trusted_wall.h"
#include "runtime/env.h"

namespace faultline {

class ClockFile {
 public:
  ClockFile(Env& env, Duration disk_timeout)
      : env_(env), disk_timeout_(disk_timeout), wall_(env.clock.now(), env.clock.wall_now()) {}

  /// Goes on from the time in the file, and warns if the wall clock is in doubt. If the file is
  /// lost, `newest_record` gives the last known time, if there is any. Suspends. Errors: as the
  /// disk.
  Result<> load(const std::function<std::optional<WallTime>()>& newest_record);
  TrustedWall& wall() { return wall_; }
  /// Writes the file now, and then once an hour. Errors: cancelled.
  Result<> run();

 private:
  // These members never change.
  Env& env_;
  const Duration disk_timeout_;
  // These members are stored on disk.
  TrustedWall wall_;
  std::optional<TrustedWall::Reading> saved_;
};

}  // namespace faultline
