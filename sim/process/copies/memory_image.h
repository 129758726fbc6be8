// MemoryImage holds the address space of a stopped process, and rebuilds it in another process of
// the same executable. See proc_pid_smaps(5) and proc_pid_pagemap(5).
//
// Only the pages that the process has changed are saved. They are written into new private memory,
// and not mapped from a file, because MADV_DONTNEED has to give zeros there.
#pragma once

#include <linux/prctl.h>

#include <map>
#include <memory>

#include "sim/process/copies/remote.h"

namespace faultline::sim::process {

class MemoryImage {
 public:
  /// Errors: unsupported, with the reason as a clause about the program.
  static Result<MemoryImage> take(const Remote& process);
  /// Replaces all memory of `process` except for the vDSO. Errors: as take().
  Result<> restore(const Remote& process, FileIds& ids) const;

  std::size_t bytes() const { return bytes_; }

 private:
  struct Mapping {
    Region region;
    int protection = 0;
    int flags = 0;  // Those of mmap(2).
    std::vector<int> advice{};
    std::optional<FileVersion> file{};
    std::uint64_t offset = 0;
    std::vector<Region> changed{};
  };

  Result<> add_mappings(const Remote& process);
  Result<> save_pages(const Remote& process);
  Result<> save_layout(const Remote& process);
  static Result<> map(const Mapping& mapping, const Remote& process, FileIds& ids);

  std::vector<Mapping> mappings_;
  /// The content of all changed regions. It is shared memory, which fork() does not have to copy.
  std::shared_ptr<char> pages_;
  std::size_t bytes_ = 0;
  prctl_mm_map layout_{};
};

}  // namespace faultline::sim::process
