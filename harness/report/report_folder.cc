#include "harness/report/report_folder.h"

#include <unistd.h>

#include <set>
#include <utility>

#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/report/artifact.h"
#include "harness/report/report_lock.h"

namespace faultline::harness {
namespace {

constexpr const char* test_key_file = ".faultline-test";
constexpr const char* stale_folder = "stale";
constexpr const char* further_failure_prefix = "failure-";
constexpr std::size_t test_key_bytes_max = 256;

/// A report without a key is from another command, and any test may replace it.
bool has_report_of_other_test(const std::filesystem::path& folder, const std::string& key) {
  const Result<std::string> owner = load_text(folder / test_key_file, test_key_bytes_max);
  return owner && *owner != key && !artifact_files(folder).empty();
}

std::set<std::filesystem::path> folders_with_prefix(const std::filesystem::path& parent,
                                                    const std::string& prefix) {
  std::set<std::filesystem::path> folders;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(parent, ignored)) {
    if (entry.path().filename().string().starts_with(prefix) &&
        is_directory(entry.symlink_status(ignored)))
      folders.insert(entry.path());
  }
  return folders;
}

}  // namespace

ReportFolder::ReportFolder(std::string key) : key_(std::move(key)) {}

ReportFolder::~ReportFolder() {
  lock_.reset();
  for (; !created_.empty(); created_.pop_back()) ::rmdir(created_.back().c_str());
}

Result<std::unique_ptr<ReportFolder>> ReportFolder::reserve(const std::filesystem::path& wanted,
                                                            const std::string& key) {
  std::unique_ptr<ReportFolder> folder(new ReportFolder(key));
  folder->has_met_other_report_ = has_report_of_other_test(wanted, key);
  TRY(folder->visit(wanted));

  // An earlier run may have used one of these, even if `wanted` is free now.
  const std::string name = "test-" + key;
  for (const std::filesystem::path& earlier : folders_with_prefix(wanted, name))
    TRY(folder->visit(earlier));
  for (int number = 1; folder->path_.empty(); ++number)
    TRY(folder->visit(wanted / (number == 1 ? name : name + "-" + std::to_string(number))));
  return folder;
}

std::filesystem::path ReportFolder::path_of_failure(std::size_t index) const {
  return index == 0 ? path_ : path_ / (further_failure_prefix + std::to_string(index + 1));
}

std::vector<std::string> ReportFolder::temporary_paths() const {
  std::vector<std::string> paths{(path_ / report_lock_file).string()};
  paths.insert(paths.end(), created_.rbegin(), created_.rend());
  return paths;
}

// If the folder cannot be made, that is reported when there is a report to write.
void ReportFolder::create(const std::filesystem::path& folder) {
  std::error_code ignored;
  std::filesystem::path path;
  for (const std::filesystem::path& part : std::filesystem::absolute(folder, ignored)) {
    path /= part;
    if (std::filesystem::create_directory(path, ignored)) created_.push_back(path);
  }
}

/// Unless the folder is another test's, makes its report stale, and reserves it if it is the first.
Result<> ReportFolder::visit(const std::filesystem::path& folder) {
  create(folder);
  auto lock = std::make_unique<ReportLock>(folder);
  if (lock->is_busy() || has_report_of_other_test(folder, key_)) return {};

  std::error_code ignored;
  if (path_.empty() && std::filesystem::exists(folder, ignored))
    TRY(prepare_artifact_folder(folder));
  TRY(move_to_stale(folder));
  for (const std::filesystem::path& further : folders_with_prefix(folder, further_failure_prefix))
    TRY(move_to_stale(further));
  if (!path_.empty()) return {};

  path_ = folder;
  lock_ = std::move(lock);
  return {};
}

// The report is kept until there is a new one, because this run may be too short to find its
// failure again.
Result<> ReportFolder::move_to_stale(const std::filesystem::path& folder) {
  const std::vector<std::filesystem::path> files = artifact_files(folder);
  if (!files.empty()) {
    const std::filesystem::path stale = folder / stale_folder;
    TRY(prepare_artifact_folder(stale));
    remove_artifact(stale);
    for (const std::filesystem::path& file : files) TRY(move_output(folder / file, stale / file));
    remove_artifact(folder);
    stale_.push_back(stale);
  }
  remove_output(folder / test_key_file);
  return {};
}

Result<> ReportFolder::keep_new_report() {
  stale_.push_back(path_ / stale_folder);
  for (const std::filesystem::path& stale : std::exchange(stale_, {})) {
    remove_artifact(stale);
    remove_folder_without_outputs(stale);
    if (stale.parent_path().filename().string().starts_with(further_failure_prefix))
      remove_folder_without_outputs(stale.parent_path());
  }
  return save_output(path_ / test_key_file, key_);
}

}  // namespace faultline::harness
