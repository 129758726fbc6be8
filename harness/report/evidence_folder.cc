#include "harness/report/evidence_folder.h"

#include "harness/campaign/output_files.h"
#include "harness/report/artifact.h"

namespace faultline::harness {
namespace {

constexpr const char* passed_mark = ".faultline-passed";

bool has_evidence(const std::filesystem::path& folder) {
  if (is_own_output(folder / passed_mark)) return false;
  return !artifact_files(folder).empty() || is_own_output(folder / fault_log_name);
}

}  // namespace

Result<EvidenceFolder> EvidenceFolder::reserve(const std::string& wanted,
                                               const std::string& prefix) {
  for (int number = 1;; ++number) {
    const std::string path = number == 1 ? wanted : prefix + std::to_string(number);
    if (has_evidence(path)) continue;
    TRY(prepare_folder(path));
    auto lock = std::make_unique<ReportLock>(path);
    // Another command may have written its files and ended since the first look.
    if (!lock->is_busy() && !has_evidence(path)) return EvidenceFolder(path, std::move(lock));
  }
}

void EvidenceFolder::begin() const {
  const std::filesystem::path folder(path_);
  remove_artifact(folder);
  remove_output(folder / fault_log_name);
  remove_output(folder / passed_mark);
}

Result<> EvidenceFolder::mark_as_passed() const {
  return save_output(std::filesystem::path(path_) / passed_mark,
                     "The next run may replace these files.\n");
}

}  // namespace faultline::harness
