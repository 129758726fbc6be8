#include "harness/programs/disk_excuse.h"

#include <re2/re2.h>

#include <algorithm>
#include <cerrno>

namespace faultline::harness {
namespace {

using sim::process::MetDiskFault;

bool has_match(std::string_view words, const RE2& pattern) {
  return RE2::PartialMatch(re2::StringPiece(words.data(), words.size()), pattern);
}

bool names_errno(std::string_view words, int error) {
  static const RE2 full(R"((?i)no space|disk (is )?full|\benospc\b)", RE2::Latin1);
  static const RE2 read_only(R"((?i)read-only file|\berofs\b)", RE2::Latin1);
  static const RE2 failed(R"((?i)input/output|\beio\b)", RE2::Latin1);
  if (error == ENOSPC) return has_match(words, full);
  return has_match(words, error == EROFS ? read_only : failed);
}

bool names_disk_error(std::string_view words) {
  static const RE2 general(R"((?i)\bi/o error|storage ?(error|exception))", RE2::Latin1);
  return names_errno(words, ENOSPC) || names_errno(words, EROFS) || names_errno(words, EIO) ||
         has_match(words, general);
}

bool names_bad_content(std::string_view words) {
  static const RE2 damage(R"((?i)corrupt|checksum|\bcrc|damage|truncated|unexpected eof|bad magic)",
                          RE2::Latin1);
  return has_match(words, damage);
}

// Nothing shows when a process touches a mapping, so its failure has to point there.
bool points_to_mapping(const MetDiskFault& fault, const ProcessFailure& failure) {
  static const RE2 page(R"((?i)\bpages?\b|bad address|\befault\b)", RE2::Latin1);
  return failure.is_signal || has_match(failure.words, page) ||
         failure.words.contains("/" + fault.path);
}

bool disk_fault_explains(const MetDiskFault& fault, const ProcessFailure& failure) {
  const bool is_reaction = failure.at - fault.last <= reaction_time;
  switch (fault.kind) {
    // A start may take its time to clean up. But an error is reported, and leaves no bad data in
    // memory.
    case MetDiskFault::Kind::error:
      return is_reaction || names_disk_error(failure.words) ||
             (!failure.was_ready && !failure.is_mistake && !failure.is_signal);
    case MetDiskFault::Kind::damage:
      return is_reaction || !failure.was_ready || names_damage(failure.words) ||
             (fault.is_mapped && points_to_mapping(fault, failure));
    // Nothing shows when a process looks for a file.
    case MetDiskFault::Kind::missing: return !failure.was_ready || names_damage(failure.words);
    case MetDiskFault::Kind::repaired:
      return is_reaction || !failure.was_ready || names_bad_content(failure.words);
  }
  return false;
}

}  // namespace

bool names_damage(std::string_view words) {
  static const RE2 missing(R"((?i)no such file|nosuchfile|filenotfound|\benoent\b)", RE2::Latin1);
  return names_bad_content(words) || has_match(words, missing) || names_disk_error(words);
}

bool announces_exit(std::string_view words) {
  static const RE2 ending(R"((?i)\b(fatal|panic|shut(ting)? ?down|exiting|halting|terminating)\b)",
                          RE2::Latin1);
  return has_match(words, ending);
}

const MetDiskFault* explaining_fault(std::span<const MetDiskFault> met,
                                     const ProcessFailure& failure) {
  const auto found = std::ranges::find_if(
      met, [&](const MetDiskFault& fault) { return disk_fault_explains(fault, failure); });
  return found == met.end() ? nullptr : &*found;
}

bool names_met_error(std::span<const MetDiskFault> met, std::string_view words) {
  return std::ranges::any_of(met, [&](const MetDiskFault& fault) {
    return fault.kind == MetDiskFault::Kind::error && names_errno(words, fault.error);
  });
}

}  // namespace faultline::harness
