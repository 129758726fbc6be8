// Watchers: the fetches that wait for a partition to have more to read (long polls).
#pragma once

#include <cstdint>
#include <vector>

#include "runtime/sync.h"

namespace faultline {

enum class Reader : std::uint8_t {
  consumer,            // reads up to the high watermark
  committed_consumer,  // reads up to the last stable offset
  follower,            // reads up to the end of what the leader has written
};

class Watchers {
 public:
  /// `event` is set whenever there may be more to read, or the role of the replica ends, until it is removed.
  /// Returns: false if it is the event that was added last, as for a fetch that names the partition twice.
  bool add(Event& event, Reader reader) {
    std::vector<Event*>& events = events_of(reader);
    if (!events.empty() && events.back() == &event) return false;
    events.push_back(&event);
    return true;
  }
  void remove(Event& event) {
    std::erase(consumers_, &event);
    std::erase(followers_, &event);
  }
  void wake(Reader reader) {
    for (Event* event : events_of(reader)) event->set();
  }

 private:
  std::vector<Event*>& events_of(Reader reader) { return reader == Reader::follower ? followers_ : consumers_; }

  std::vector<Event*> consumers_;
  std::vector<Event*> followers_;
};

}  // namespace faultline
