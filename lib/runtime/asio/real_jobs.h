// RealJobs runs pure jobs on threads, which start on demand.
//
// A job cannot be interrupted, so long jobs have threads of their own. When all threads are busy,
// short jobs go first, but a job that has waited long enough is overtaken no more.
#pragma once

#include <cstddef>
#include <map>

#include "runtime/asio/file_lane.h"
#include "runtime/jobs.h"
#include "runtime/sync.h"

namespace faultline {

/// Tells whether a thread has lately run for more than half of the time.
class ThreadLoad {
 public:
  /// `used` is all the processor time of the thread until `now`.
  bool is_high(Time now, Duration used);

 private:
  Time sampled_at_{};
  Duration used_then_{};
  bool is_high_ = false;
};

class RealJobs final : public Jobs {
 public:
  /// Work that is expected to take less than `inline_below` is not worth a job.
  RealJobs(Completions& completions, std::size_t threads, Duration inline_below = {})
      : inline_below_(inline_below),
        short_jobs_(completions, threads),
        long_jobs_(completions, threads) {}

  /// Fairly short work is worth a job only while the reactor is busy.
  bool is_worthwhile(Duration expected) override;
  Result<> run(Job& job, Duration expected) override;

 private:
  class Pool {
   public:
    Pool(Completions& completions, std::size_t threads);
    Result<> run(Job& job, Duration expected);

   private:
    Result<> take_slot(Duration expected);
    void release_slot();

    FileLane lane_;
    // Only the reactor's thread uses these members.
    std::size_t free_slots_;               // How many more jobs the lane may hold.
    std::multimap<Time, Event*> waiting_;  // The first gets the next free slot.
  };

  const Duration inline_below_;
  ThreadLoad reactor_load_;
  Pool short_jobs_;
  Pool long_jobs_;
};

}  // namespace faultline
