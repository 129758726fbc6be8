// A `Pause` is a callback through which a long computation periodically lets other work run.
#pragma once

namespace faultline {

/// A computation calls this function between slices of work. Each slice takes well under a
/// millisecond.
using Pause = void (*)();

inline void no_pause() {}

}  // namespace faultline
