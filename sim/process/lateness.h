// Late threads: a fault of the scheduler.
//
// Computing takes almost no simulated time, so a thread that is woken runs within microseconds, and
// no round trip on the network ever overtakes it. On a busy machine that happens all the time. Like
// PCT (Burckhardt et al., ASPLOS 2010), the fault holds back only a few threads, because a delay of
// all threads leaves their order as it was.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "base/random.h"
#include "base/time.h"

namespace faultline::sim::process {

struct ThreadName {
  /// The name that the kernel has for the thread, without digits, so that the threads of a pool
  /// share it. It is empty if the thread has only the name of its process, as in Go.
  std::string shared;
  /// Tells the threads of one start apart. It is the same in each run of a seed, unlike their ids.
  std::uint64_t number = 0;
};

/// Returns the form of `name` that ThreadName::shared has. Linux keeps 15 bytes (prctl(2)).
inline std::string shared_thread_name(std::string_view name) {
  std::string shared(name.substr(0, 15));
  std::erase_if(shared, [](char c) { return c >= '0' && c <= '9'; });
  return shared;
}

/// Each time one of these threads is woken, it runs only after a delay of up to `longest`.
struct Lateness {
  std::string shared_name{};  // This also covers threads that begin later.
  std::set<std::uint64_t> numbers{};
  Duration longest{};
  RandomStream delays{};
  std::function<void()> on_delay = [] {};  // Called whenever a thread is held back.
};

}  // namespace faultline::sim::process
