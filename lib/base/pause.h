// Pause: how pure code that may compute for long lets its caller do something else in between.
#pragma once

namespace faultline {

/// Called between slices of work, each well below a millisecond.
using Pause = void (*)();

inline void no_pause() {}

}  // namespace faultline
