// ReportFolder reserves the folder in which a test of `faultline app` writes its report, so that
// two tests never share one, and so that the report of an earlier run is not taken for this run's.
//
//   app-report/             the report of the first test that has failed
//   app-report/test-KEY/    that of another test, or of one that runs at the same time
//   app-report/failure-2/   a further failure of the same search
//   app-report/stale/       what a test had reported before it was run again
//
// A program can see these folders: Python lists its working directory, and one more name there
// moves its objects. So the folder exists from the first run on, as it does for the replay, and the
// further folders are inside it.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"

namespace faultline::harness {

class ReportLock;

class ReportFolder {
 public:
  /// Reserves `wanted`, or a folder inside it, and moves this test's earlier reports to `stale/`.
  /// The tests with one `key` replace each other's reports. The key is a part of a file name.
  /// Errors: already_exists, if a file of the user has a name that is needed; io_error.
  static Result<std::unique_ptr<ReportFolder>> reserve(const std::filesystem::path& wanted,
                                                       const std::string& key);
  ReportFolder(const ReportFolder&) = delete;
  ReportFolder& operator=(const ReportFolder&) = delete;
  /// Removes the folders that it has created, if they are empty.
  ~ReportFolder();

  const std::filesystem::path& path() const { return path_; }
  /// Returns the folder of the failure with that index. That of the first one is path().
  std::filesystem::path path_of_failure(std::size_t index) const;
  /// Returns the file and the folders that the destructor tries to remove, in that order.
  std::vector<std::string> temporary_paths() const;
  /// The folders to which earlier reports of this test were moved.
  const std::vector<std::filesystem::path>& stale() const { return stale_; }
  /// Returns whether the wanted folder has the report of a test with another key.
  bool has_met_other_report() const { return has_met_other_report_; }

  /// Marks the report in path() as this test's, and deletes the stale ones. Errors: io_error.
  Result<> keep_new_report();

 private:
  explicit ReportFolder(std::string key);
  void create(const std::filesystem::path& folder);
  Result<> visit(const std::filesystem::path& folder);
  Result<> move_to_stale(const std::filesystem::path& folder);

  const std::string key_;
  std::filesystem::path path_;  // Empty until a folder is reserved.
  std::unique_ptr<ReportLock> lock_;
  std::vector<std::filesystem::path> created_;
  std::vector<std::filesystem::path> stale_;
  bool has_met_other_report_ = false;
};

}  // namespace faultline::harness
