// Reads and replaces the mappings of files in a supervised process.
//
// A guard maps its file at an offset far past the end. So the kernel itself raises SIGBUS on each
// access, and fails a call on that memory with EFAULT, as it does for a page that it cannot read.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/process/thread.h"

namespace faultline::sim::process {

/// The part of a mapping that lies in a range of addresses.
struct MappedPart {
  dev_t device = 0;
  ino_t inode = 0;
  std::string path;
  Address address = 0;
  int protection = 0;
  bool is_shared = false;
  bool is_guard = false;
  std::uint64_t begin = 0;  // These two are positions in the file, also for a guard.
  std::uint64_t end = 0;
};

std::vector<MappedPart> mapped_parts(const Thread& thread, Address address, std::size_t size);

/// Maps `part` over what is at its address. `access` is O_RDONLY or O_RDWR. Nothing changes if the
/// process cannot open the file. Requires: the thread has stopped at a call.
void map_again(Thread& thread, const MappedPart& part, int access);

}  // namespace faultline::sim::process
