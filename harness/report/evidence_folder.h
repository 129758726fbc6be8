// EvidenceFolder reserves the folder for a run that cannot be replayed: a drill of `verify`, or a
// run with `--real`. Its history and its logs are all that is known of a failure, so they are never
// replaced.
//
// A folder is used again only if its run has marked it as passed. So the files of a run that was
// killed are kept too.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "base/result.h"
#include "harness/report/report_lock.h"

namespace faultline::harness {

class EvidenceFolder {
 public:
  /// Reserves the first folder that has no evidence and that no other command uses. It tries
  /// `wanted`, and then `prefix` with 2, 3 and so on appended. Errors: io_error.
  static Result<EvidenceFolder> reserve(const std::string& wanted, const std::string& prefix);

  const std::string& path() const { return path_; }

  /// Removes the files of the passed run that has used the folder before. Call it before writing.
  void begin() const;
  /// Lets a later run replace the files. Errors: io_error.
  Result<> mark_as_passed() const;

 private:
  EvidenceFolder(std::string path, std::unique_ptr<ReportLock> lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}

  std::string path_;
  std::unique_ptr<ReportLock> lock_;
};

/// The log of a drill's fault command, which is evidence beside the files of an artifact.
inline constexpr const char* fault_log_name = "fault.log";

}  // namespace faultline::harness
