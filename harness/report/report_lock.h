// ReportLock keeps other commands out of a report's folder for as long as it exists.
//
// The kernel releases the lock, so a command that was killed does not keep its folder. The lock is
// on a file, because write_output() locks the folder itself.
#pragma once

#include <filesystem>

namespace faultline::harness {

inline constexpr const char* report_lock_file = ".faultline-lock";

class ReportLock {
 public:
  explicit ReportLock(const std::filesystem::path& folder);
  ReportLock(const ReportLock&) = delete;
  ReportLock& operator=(const ReportLock&) = delete;
  ~ReportLock();

  /// Returns whether another command holds the lock.
  bool is_busy() const { return is_busy_; }

 private:
  const std::filesystem::path path_;
  int descriptor_ = -1;
  bool is_busy_ = false;
};

}  // namespace faultline::harness
