// Vdso: the small shared library from which a program reads its clocks without a system call (vdso(7)).
//
// Most system calls of a runtime would otherwise be reads of a clock. The supervisor gives each program this library in place of
// the kernel's. It lies in memory that the supervisor shares with all processes of the program.
#pragma once

#include <cstdint>

#include "base/result.h"

namespace faultline::sim::process {

class Vdso {
 public:
  /// The assembly code in vdso.cc knows this layout. All times are nanoseconds.
  struct Data {
    std::int64_t monotonic;    // each read adds `read_time`, so that a loop which waits for the clock ends
    std::int64_t wall_offset;  // the wall clock is so far ahead
    std::int64_t reads_left;   // a read that finds 0 makes the system call, so that other threads get their turn
    int scratch[2];            // for the results of calls that the supervisor makes in a program
  };
  static constexpr std::int64_t read_time = 100;
  static constexpr std::size_t data_offset = 6144;

  Vdso();
  ~Vdso();
  Vdso(const Vdso&) = delete;
  Vdso& operator=(const Vdso&) = delete;

  /// For shmat(). Negative if the kernel has refused the memory; nothing else may be called then.
  int segment() const { return segment_; }
  Data& data() const { return *reinterpret_cast<Data*>(memory_ + data_offset); }

 private:
  int segment_ = -1;
  char* memory_ = nullptr;
};

}  // namespace faultline::sim::process
