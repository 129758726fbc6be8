// Vdso: the small shared library from which a program reads its clocks without a system call
// (vdso(7)).
//
// Most system calls of a runtime would otherwise be reads of a clock. The supervisor gives each
// program this library in place of the kernel's. It lies in a file that the supervisor and all
// processes of the program have mapped.
#pragma once

#include <cstdint>

#include "sim/process/descriptor.h"

namespace faultline::sim::process {

class Vdso {
 public:
  /// The code of vdso_code() knows this layout. All times are nanoseconds.
  struct Data {
    // Each read adds `read_time`, so that a loop which waits for the clock ends.
    std::int64_t monotonic;
    std::int64_t wall_offset;  // The wall clock is the monotonic one plus this.
    // A read that finds 0 makes the system call, so that other threads get their turn.
    std::int64_t reads_left;
  };
  static constexpr std::int64_t read_time = 100;

  /// The program finds the file here.
  static constexpr const char* path = "/dev/shm/.vdso";
  static constexpr std::size_t bytes = 16384;
  static constexpr std::size_t data_offset = 6144;
  /// The memory from here on holds the arguments and results of the calls that the supervisor makes
  /// in a program.
  static constexpr std::size_t scratch_offset = 8192;

  /// Writes the library into `file`. Requires: the file has `bytes` bytes.
  explicit Vdso(const Descriptor& file);
  ~Vdso();
  Vdso(const Vdso&) = delete;
  Vdso& operator=(const Vdso&) = delete;

  Data& data() const { return *reinterpret_cast<Data*>(memory_ + data_offset); }

 private:
  char* const memory_;
};

}  // namespace faultline::sim::process
