#include "checkers/invariants/durability.h"

#include <fmt/format.h>

#include <utility>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {
namespace {

// A finding about a file in the folder TOPIC-NUMBER is about that partition.
Finding about_file(std::string_view path, Finding finding) {
  const std::size_t slash = path.rfind('/');
  if (slash == std::string_view::npos) return finding;
  std::string_view folder = path.substr(0, slash);
  folder.remove_prefix(folder.rfind('/') + 1);
  if (folder.substr(0, folder.find_last_not_of("0123456789") + 1).ends_with('-'))
    finding.subject = {"partition", std::string(folder)};
  return finding;
}

}  // namespace

std::optional<Finding> check_claim(std::string_view server, std::string_view claim,
                                   const FileAtRisk& file) {
  const auto risk = [&](std::string_view variant, const std::string& what) {
    return about_file(
        file.path,
        finding_about({anomaly::claim_not_durable, variant}, {},
                      "{} counts {} as durable, but a power loss can {} {}", std::string(server),
                      std::string(claim), what, std::string(file.path)));
  };
  if (file.durable_bytes < file.needed_bytes)
    return risk("content", fmt::format("destroy bytes {} to {} of", file.durable_bytes,
                                       file.needed_bytes - 1));
  if (file.may_lose_name) return risk("name", "undo the creation or the rename of");
  if (file.may_return) return risk("removal", "bring back the discarded bytes of");
  return std::nullopt;
}

Finding outdated_file(std::string_view server, std::string_view claim, std::string_view path) {
  return about_file(
      path, finding_about({anomaly::claim_not_durable, "outdated"}, {},
                          "{} counts {} as durable, but the synced content of {} does not say so",
                          std::string(server), std::string(claim), std::string(path)));
}

std::optional<Finding> WriteOrderWatch::renames_draft(std::string_view draft,
                                                      bool is_synced) const {
  if (is_synced) return std::nullopt;
  return about_file(
      draft,
      finding_about({anomaly::unsafe_write_order, "file"}, {},
                    "{} renames {} before it is synced, so a power loss can leave the new name "
                    "without the content",
                    server_, std::string(draft)));
}

void WriteOrderWatch::named(std::string_view directory, std::string_view path) {
  unsynced_.emplace(directory, path);
}

void WriteOrderWatch::syncs_directory(std::string_view directory) {
  if (const auto found = unsynced_.find(directory); found != unsynced_.end())
    unsynced_.erase(found);
}

std::optional<Finding> WriteOrderWatch::writes(std::string_view path) {
  if (unsynced_.empty()) return std::nullopt;
  const std::string name = std::exchange(unsynced_, {}).begin()->second;
  return about_file(
      name,
      finding_about(
          {anomaly::unsafe_write_order, "directory"}, {},
          "{} relies on the new name {}, and writes to {} without a sync of that name's directory",
          server_, name, std::string(path)));
}

}  // namespace faultline::checkers
