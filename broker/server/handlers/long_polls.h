// LongPolls: the requests of one connection that wait for something that may never come. They end when their responses are not
// wanted any more: the client has disconnected, or the broker stops.
#pragma once

#include <vector>

#include "runtime/sync.h"

namespace faultline {

class LongPolls {
 public:
  /// A request that waits. `wakeup` is set when the polls end, and must outlive this object.
  class Registration {
   public:
    Registration(LongPolls& polls, Event& wakeup) : polls_(polls), wakeup_(wakeup) { polls_.waiting_.push_back(&wakeup_); }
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
