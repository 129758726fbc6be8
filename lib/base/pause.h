// A Pause lets the caller of a long pure computation do other work in between.
#pragma once

namespace faultline {

/// Called between slices of work, each well below a millisecond.
using Pause = void (*)();

inline void no_pause() {}

}  // namespace faultline
