// LongPolls: tracks a connection's requests that wait for an event that may never happen. The waits
// end when the client disconnects or the broker stops, because the responses are then no longer
// needed.
#pragma once

#include <vector>

#include "runtime/sync.h"

namespace faultline {

class LongPolls {
 public:
  /// A request that waits. `wakeup` is set when the polls end, and must outlive this object.
  class Registration {
   public:
    Registration(LongPolls& polls, Event& wakeup) : polls_(polls), wakeup_(wakeup) {
      polls_.waiting_.push_back(&wakeup_);
    }
    ~Registration() { std::erase(polls_.waiting_, &wakeup_); }
    Registration(const Registration&) = delete;
    Registration& operator=(const Registration&) = delete;

   private:
    LongPolls& polls_;
    Event& wakeup_;
  };

  bool ended() const { return ended_; }
  /// Wakes all waiting requests and ends polling permanently.
  void end() {
    ended_ = true;
    wake_all();
  }

  /// Between interrupt() and the matching resume(), fetches respond without waiting.
  bool interrupted() const { return interruptions_ > 0; }
  void interrupt() {
    ++interruptions_;
    wake_all();
  }
  void resume() { --interruptions_; }

 private:
  void wake_all() {
    for (Event* wakeup : waiting_) wakeup->set();
  }

  int interruptions_ = 0;
  std::vector<Event*> waiting_;
  bool ended_ = false;
};

}  // namespace faultline
