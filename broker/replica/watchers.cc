#include "broker/replica/watchers.h"

namespace faultline {

void Watchers::Alarm::set(Watchers& watchers, replication::BrokerId follower) {
  ENSURE(!is_set());
  follower_ = follower;
  list_ =
      follower == replication::no_broker ? &watchers.consumer_alarms_ : &watchers.follower_alarms_;
  index_ = list_->size();
  list_->push_back(this);
}

void Watchers::Alarm::clear() {
  if (!is_set()) return;
  (*list_)[index_] = list_->back();
  list_->back()->index_ = index_;
  list_->pop_back();
  list_ = nullptr;
}

// All alarms ring when a partition's role ends, which happens before the partition is destroyed. So
// alarms remain here only when the broker is stopping.
Watchers::~Watchers() {
  while (!consumer_alarms_.empty()) consumer_alarms_.back()->clear();
  while (!follower_alarms_.empty()) follower_alarms_.back()->clear();
}

void Watchers::ring(Alarm& alarm) {
  alarm.clear();
  alarm.ring_();
}

void Watchers::wake(Reader reader) {
  for (Event* event : events_of(reader)) event->set();
  const std::vector<Alarm*>& alarms =
      reader == Reader::follower ? follower_alarms_ : consumer_alarms_;
  while (!alarms.empty()) ring(*alarms.back());
}

void Watchers::wake_followers_unless(const std::function<bool(replication::BrokerId)>& may_rest) {
  for (Event* event : followers_) event->set();
  for (std::size_t i = follower_alarms_.size(); i-- > 0;) {
    if (!may_rest(follower_alarms_[i]->follower_)) ring(*follower_alarms_[i]);
  }
}

void Watchers::ring_for(replication::BrokerId follower) {
  for (std::size_t i = follower_alarms_.size(); i-- > 0;) {
    if (follower_alarms_[i]->follower_ == follower) ring(*follower_alarms_[i]);
  }
}

}  // namespace faultline
