// `Watchers` tracks the readers that wait for new data in a partition. These are long polls, and
// fetch sessions that skip the partition until it changes.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "broker/replica/replication/partition_state.h"
#include "runtime/sync.h"

namespace faultline {

enum class Reader : std::uint8_t {
  consumer,            // Reads up to the high watermark.
  committed_consumer,  // Reads up to the last stable offset.
  follower,            // Reads everything that the leader has written.
};

class Watchers {
 public:
  /// Calls a function once, at the next change of a partition. The alarm and the partition may be
  /// destroyed in either order.
  class Alarm {
   public:
    /// `ring` must not suspend, and must not set or destroy an alarm.
    explicit Alarm(std::function<void()> ring) : ring_(std::move(ring)) {}
    ~Alarm() { clear(); }
    Alarm(const Alarm&) = delete;
    Alarm& operator=(const Alarm&) = delete;

    /// `follower` is no_broker for a consumer. Requires: !is_set().
    void set(Watchers& watchers, replication::BrokerId follower);
    void clear();
    /// While an alarm is set, its partition exists.
    bool is_set() const { return list_ != nullptr; }

   private:
    friend class Watchers;

    const std::function<void()> ring_;
    std::vector<Alarm*>* list_ = nullptr;
    std::size_t index_ = 0;  // The index of this alarm in list_.
    replication::BrokerId follower_ = replication::no_broker;
  };

  Watchers() = default;
  ~Watchers();
  Watchers(const Watchers&) = delete;
  Watchers& operator=(const Watchers&) = delete;

  /// Until `event` is removed, it is set whenever there may be more to read or the replica's role
  /// ends.
  /// Returns: false if `event` is already the most recently added event, as when a fetch names the
  /// partition twice.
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
  /// Sets the events and rings the alarms of consumers, or of followers.
  void wake(Reader reader);
  /// Like wake(Reader::follower), but leaves the alarms of the followers that `may_rest` accepts.
  void wake_followers_unless(const std::function<bool(replication::BrokerId)>& may_rest);
  /// Rings the alarms of one follower.
  void ring_for(replication::BrokerId follower);

 private:
  std::vector<Event*>& events_of(Reader reader) {
    return reader == Reader::follower ? followers_ : consumers_;
  }
  static void ring(Alarm& alarm);

  std::vector<Event*> consumers_;
  std::vector<Event*> followers_;
  std::vector<Alarm*> consumer_alarms_;
  std::vector<Alarm*> follower_alarms_;
};

}  // namespace faultline
