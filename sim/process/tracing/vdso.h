// Vdso: the small shared library from which a program reads its clocks without a system call
// (vdso(7)).
//
// Without it, most of a runtime's system calls would be clock reads. The supervisor gives each
// program this library instead of the kernel's. It is stored in a file that is mapped by the
// supervisor and by all of the program's processes.
//
// A program can also name the file in LD_PRELOAD. Then libstdc++'s std::random_device calls
// getrandom(2), and not the instruction rdseed or rdrand, which the supervisor cannot trap.
#pragma once

#include <cstdint>

#include "sim/process/descriptor.h"

namespace faultline::sim::process {

class Vdso {
 public:
  /// The machine code in vdso_code() depends on this layout. All times are in nanoseconds.
  struct Data {
    // Each read adds `read_time`, so that a loop which waits for the clock ends.
    std::int64_t monotonic;
    std::int64_t wall_offset;  // The wall clock is the monotonic one plus this.
    // When this count reaches 0, clock reads make a real system call, so that other threads get
    // their turn.
    std::int64_t reads_left;
  };
  /// .NET doubles a loop until two reads around it are more than a microsecond apart.
  static constexpr std::int64_t read_time = 1100;

  /// The program finds the file here.
  static constexpr const char* path = "/dev/shm/.vdso";
  static constexpr std::size_t bytes = 16384;
  static constexpr std::size_t data_offset = 6144;
  /// The start of the scratch memory, which holds the arguments and results of injected system
  /// calls.
  static constexpr std::size_t scratch_offset = 8192;
  /// A process whose code is being replaced makes its system calls here.
  static constexpr std::size_t call_site_offset = bytes - 16;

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
