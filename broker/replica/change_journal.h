// ChangeJournal orders a broker's replicas by the last time that they may have changed. An observer
// of thousands of replicas then reads only the few that are new to it.
//
// No code has to remember to report a change. A Partition keeps its role and its log behind the
// types below, which mark the replica whenever they give out mutable access. A mark means "may have
// changed": it costs a few instructions, and the journal has one entry for each replica.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <utility>

#include "base/topic_partition.h"

namespace faultline {

/// No function suspends.
class ChangeJournal {
  struct Entry {
    TopicIdPartition id;
    std::uint64_t marked_at = 0;
  };

 public:
  /// One replica's entry. A new one counts as marked.
  class Mark {
   public:
    Mark(std::shared_ptr<ChangeJournal> journal, const TopicIdPartition& id)
        : owner_(std::move(journal)),
          journal_(*owner_),
          entry_(journal_.entries_.insert(journal_.entries_.end(), {id, ++journal_.position_})),
          marked_at_(entry_->marked_at) {}
    ~Mark() { journal_.entries_.erase(entry_); }
    Mark(const Mark&) = delete;
    Mark& operator=(const Mark&) = delete;

    [[gnu::always_inline]] void set() {
      if (marked_at_ != journal_.position_) move_to_end();
      marked_at_ = ++journal_.position_;
    }
    /// Returns whether an Edit exists. Its fiber may resume and change the replica without a mark.
    bool is_being_edited() const { return edits_ > 0; }

   private:
    template <class T>
    friend class Edit;

    void move_to_end() {
      journal_.entries_.splice(journal_.entries_.end(), journal_.entries_, entry_);
    }

    const std::shared_ptr<ChangeJournal> owner_;  // A request may hold a replica longest.
    ChangeJournal& journal_;
    const std::list<Entry>::iterator entry_;
    std::uint64_t& marked_at_;  // That of `entry_`.
    int edits_ = 0;
  };

  /// Returns a number that rises with each mark.
  std::uint64_t position() const { return position_; }
  /// Calls `visit(id)` for each existing replica that was marked after `position`, newest first.
  template <class Visit>
  void for_each_since(std::uint64_t position, Visit&& visit) const {
    for (auto entry = entries_.rbegin(); entry != entries_.rend() && entry->marked_at > position;
         ++entry)
      visit(entry->id);
  }

  /// Notes that the broker has ceased to hold or to serve a replica.
  void note_withdrawal() { ++withdrawals_; }
  std::uint64_t withdrawals() const { return withdrawals_; }

 private:
  std::list<Entry> entries_;  // Sorted by `marked_at`.
  std::uint64_t position_ = 0;
  std::uint64_t withdrawals_ = 0;
};

/// Mutable access to a part of a replica, which may last across suspensions.
template <class T>
class [[nodiscard]] Edit {
 public:
  [[gnu::always_inline]] Edit(T& part, ChangeJournal::Mark& mark) : part_(part), mark_(mark) {
    mark_.set();
    ++mark_.edits_;
  }
  [[gnu::always_inline]] ~Edit() { --mark_.edits_; }
  Edit(const Edit&) = delete;
  Edit& operator=(const Edit&) = delete;

  [[gnu::always_inline]] T* operator->() const { return &part_; }
  /// The reference must not be used after a suspension, unless this object still exists.
  T& operator*() const { return part_; }

 private:
  T& part_;
  ChangeJournal::Mark& mark_;
};

/// A part of a replica whose functions never suspend.
template <class T>
class Marked {
 public:
  explicit Marked(ChangeJournal::Mark& mark) : mark_(mark) {}

  [[gnu::always_inline]] const T& operator*() const { return value_; }
  /// The reference must not be used after a suspension.
  [[gnu::always_inline]] T& edit() {
    mark_.set();
    return value_;
  }

 private:
  T value_{};
  ChangeJournal::Mark& mark_;
};

/// Owns a part of a replica whose functions may suspend. A call through a mutable pointer is an
/// Edit until it returns.
template <class T>
class MarkedPointer {
 public:
  MarkedPointer(std::unique_ptr<T> part, ChangeJournal::Mark& mark)
      : part_(std::move(part)), mark_(mark) {}

  [[gnu::always_inline]] const T& operator*() const { return *part_; }
  [[gnu::always_inline]] const T* operator->() const { return part_.get(); }
  [[gnu::always_inline]] Edit<T> operator->() { return edit(); }
  [[gnu::always_inline]] Edit<T> edit() { return {*part_, mark_}; }

 private:
  const std::unique_ptr<T> part_;
  ChangeJournal::Mark& mark_;
};

}  // namespace faultline
