// The loop of a fiber that accepts connections.
#pragma once

#include <functional>
#include <memory>

#include "runtime/clock.h"
#include "runtime/network.h"
#include "runtime/sync.h"

namespace faultline::zookeeper {

/// Passes each accepted connection to `take`, which must not suspend. While the process is out of
/// descriptors, new connections wait in the kernel's queue.
inline void accept_until_cancelled(Listener& listener, Clock& clock,
                                   const std::function<void(std::unique_ptr<Stream>)>& take) {
  constexpr Duration pause_after_error = 50ms;
  for (;;) {
    Result<std::unique_ptr<Stream>> stream = listener.accept(no_deadline);
    const bool has_accepted = stream.has_value();
    if (has_accepted) take(*std::move(stream));
    if (!(has_accepted ? yield() : sleep_until(after(clock.now(), pause_after_error)))) return;
  }
}

}  // namespace faultline::zookeeper
