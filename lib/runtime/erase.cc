#include "runtime/erase.h"

namespace faultline {
namespace {

constexpr TracePoint data_erased{"disk.erased", TraceLevel::notice};
constexpr TracePoint own_file_erased{"disk.erased_own_file", TraceLevel::debug};

const TracePoint& point_of(EraseCause cause) {
  return cause == EraseCause::own_file ? own_file_erased : data_erased;
}

}  // namespace

std::string_view to_string(EraseCause cause) {
  switch (cause) {
    case EraseCause::topic_deleted: return "topic_deleted";
    case EraseCause::replica_moved: return "replica_moved";
    case EraseCause::log_start: return "log_start";
    case EraseCause::compaction: return "compaction";
    case EraseCause::snapshot: return "snapshot";
    case EraseCause::leader: return "leader";
    case EraseCause::torn_write: return "torn_write";
    case EraseCause::failed_write: return "failed_write";
    case EraseCause::repair: return "repair";
    case EraseCause::operator_order: return "operator_order";
    case EraseCause::own_file: return "own_file";
  }
  return "?";
}

void Eraser::log(std::string_view path, EraseCause cause) const {
  trace.emit(point_of(cause), {{"path", path}, {"cause", to_string(cause)}});
}

Result<> Eraser::remove(std::string_view path, EraseCause cause) const {
  TRY(disk.remove(path, deadline));
  log(path, cause);
  return {};
}

Result<> Eraser::remove_all(std::string_view path, EraseCause cause) const {
  TRY(remove_tree(disk, path, deadline));
  log(path, cause);
  return {};
}

Result<> Eraser::truncate(File& file, std::string_view path, std::uint64_t size,
                          EraseCause cause) const {
  const std::uint64_t before = TRY(file.size());
  TRY(file.truncate(size, deadline));
  if (size < before)
    trace.emit(point_of(cause), {{"path", path}, {"cause", to_string(cause)}, {"from_byte", size}});
  return {};
}

Result<> Eraser::replace(std::string_view draft, std::string_view path, EraseCause cause) const {
  TRY(disk.rename(draft, path, deadline));
  log(path, cause);
  return {};
}

Result<> Eraser::mark_for_removal(std::string_view path, std::string_view marked,
                                  EraseCause cause) const {
  TRY(disk.rename(path, marked, deadline));
  log(path, cause);
  return {};
}

Result<> remove_empty_directory(Disk& disk, std::string_view path, Time deadline) {
  return disk.remove_directory(path, deadline);
}

Result<> rename_to_free_name(Disk& disk, std::string_view from, std::string_view to,
                             Time deadline) {
  if (TRY(exists(disk, to, deadline))) return Error(Errc::already_exists, std::string(to));
  return disk.rename(from, to, deadline);
}

Result<bool> exists(Disk& disk, std::string_view path, Time deadline) {
  const Result<std::vector<DirectoryEntry>> entries = disk.list(path, deadline);
  if (entries || entries.error() == Errc::not_a_directory) return true;
  if (entries.error() == Errc::not_found) return false;
  return entries.error();
}

}  // namespace faultline
