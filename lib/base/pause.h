// A Pause lets the caller of a long pure computation do other work in between.
#pragma once

namespace faultline {

/// A computation calls this function between slices of work. Each slice takes well under a
/// millisecond.
using Pause = void (*)();

inline void no_pause() {}

}  // namespace faultline
