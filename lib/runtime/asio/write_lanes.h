// WriteLanes spreads the writes and truncations of one disk over several threads, and keeps those
// of each file in order.
//
// A lane has one thread. A file is bound to a lane while any of its changes is queued or running,
// so a later change cannot overtake one whose caller has timed out. A file is known by its inode,
// because it may be opened again meanwhile.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "runtime/asio/file_lane.h"

namespace faultline {

/// Use it only on the reactor's thread, which also creates and destroys the tasks.
class WriteLanes {
 public:
  WriteLanes(Completions& completions, std::size_t threads);

  /// One change of a file. Its task owns it.
  class Ticket {
   public:
    Ticket(Ticket&& other) noexcept
        : owner_(std::exchange(other.owner_, nullptr)),
          inode_(other.inode_),
          bytes_(other.bytes_) {}
    Ticket& operator=(Ticket&&) = delete;
    ~Ticket();

    FileLane& lane() const;

   private:
    friend class WriteLanes;
    Ticket(WriteLanes& owner, std::uint64_t inode, std::size_t bytes)
        : owner_(&owner), inode_(inode), bytes_(bytes) {}

    WriteLanes* owner_;
    std::uint64_t inode_;
    std::size_t bytes_;
  };

  Ticket admit(std::uint64_t inode, std::size_t bytes);
  bool has_changes(std::uint64_t inode) const { return files_.contains(inode); }

  /// Suspends until `work()` has run behind the file's earlier changes. Errors: as perform().
  template <class Work>
  Result<> change(std::uint64_t inode, std::size_t bytes, Time deadline, Work work) {
    Ticket ticket = admit(inode, bytes);
    FileLane& lane = ticket.lane();
    return perform(lane, deadline,
                   [held = std::move(ticket), owned = std::move(work)] { return owned(); });
  }

  /// Finishes what was submitted and ends the threads.
  void stop();

 private:
  struct Lane {
    explicit Lane(Completions& completions) : thread(completions, 1) {}
    FileLane thread;
    std::size_t backlog_bytes = 0;
  };
  struct BoundFile {
    Lane* lane = nullptr;
    std::size_t changes = 0;
  };

  Lane& choose_lane();

  std::deque<Lane> lanes_;
  std::map<std::uint64_t, BoundFile> files_;
};

}  // namespace faultline
