#include "sim/process/files/met_faults.h"

#include <algorithm>
#include <cerrno>
#include <vector>

namespace faultline::sim::process {

bool is_disk_fault(const Error& error) {
  return error == Errc::io_error || error == Errc::no_space || error == Errc::read_only;
}

long MetFaults::fail(const Error& error, const std::string& path) {
  int number = EIO;
  if (error == Errc::no_space) number = ENOSPC;
  if (error == Errc::read_only) number = EROFS;
  if (is_disk_fault(error)) note(MetDiskFault::Kind::error, path, number);
  return -number;
}

bool MetFaults::is_damaged(ino_t file, std::uint64_t begin, std::uint64_t end) const {
  const auto found = container_.stored.damage.find(file);
  return found != container_.stored.damage.end() && found->second.bytes.overlaps(begin, end);
}

void MetFaults::use(ino_t file, const std::string& path, std::uint64_t begin, std::uint64_t end) {
  if (is_damaged(file, begin, end)) note(MetDiskFault::Kind::damage, path, 0);
}

void MetFaults::map(ino_t file, const std::string& path, std::uint64_t begin, std::uint64_t end) {
  if (is_damaged(file, begin, end)) note(MetDiskFault::Kind::damage, path, 0, /*is_mapped=*/true);
}

void MetFaults::open(ino_t file, const std::string& path) {
  const auto found = container_.stored.damage.find(file);
  if (found != container_.stored.damage.end() && found->second.is_shortened)
    note(MetDiskFault::Kind::damage, path, 0);
}

void MetFaults::miss(const std::string& path) { note(MetDiskFault::Kind::missing, path, 0); }

void MetFaults::replace(ino_t file, std::uint64_t begin, std::uint64_t end) {
  const auto found = container_.stored.damage.find(file);
  if (found == container_.stored.damage.end()) return;
  found->second.bytes.remove(begin, end);
  if (begin == 0 && end == UINT64_MAX) found->second.is_shortened = false;
}

// A program that tries ever new names on a full disk must not fill the memory.
void MetFaults::note(MetDiskFault::Kind kind, const std::string& path, int error, bool is_mapped) {
  constexpr std::size_t notes_max = 1000;
  std::vector<MetDiskFault>& met = container_.notes.met_disk_faults;
  const auto same = std::ranges::find_if(met, [&](const MetDiskFault& old) {
    return old.kind == kind && old.error == error && old.path == path;
  });
  if (same != met.end()) {
    same->last = clock_.now();
    same->is_mapped = same->is_mapped || is_mapped;
    return;
  }
  if (met.size() == notes_max) met.erase(met.begin());
  met.push_back({kind, path, error, clock_.now(), is_mapped});
}

}  // namespace faultline::sim::process
