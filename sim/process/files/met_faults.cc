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

const ByteRanges& MetFaults::damaged_bytes(ino_t file) const {
  static const ByteRanges none;
  const auto found = container_.stored.damage.find(file);
  return found == container_.stored.damage.end() ? none : found->second.bytes;
}

void MetFaults::note_damage(ino_t file, const std::string& path, bool is_mapped) {
  only_short_.erase(file);
  note(MetDiskFault::Kind::damage, path, 0, is_mapped);
}

void MetFaults::use(ino_t file, const std::string& path, std::uint64_t begin, std::uint64_t end) {
  if (damaged_bytes(file).overlaps(begin, end)) note_damage(file, path, /*is_mapped=*/false);
}

void MetFaults::map(ino_t file, const std::string& path, std::uint64_t begin, std::uint64_t end) {
  if (damaged_bytes(file).overlaps(begin, end)) note_damage(file, path, /*is_mapped=*/true);
}

void MetFaults::open(ino_t file, const std::string& path) {
  const auto found = container_.stored.damage.find(file);
  if (found == container_.stored.damage.end() || !found->second.is_shortened) return;
  const bool is_first =
      std::ranges::none_of(container_.notes.met_disk_faults, [&](const MetDiskFault& met) {
        return met.kind == MetDiskFault::Kind::damage && met.path == path;
      });
  if (is_first) only_short_[file] = path;
  note(MetDiskFault::Kind::damage, path, 0);
}

void MetFaults::miss(const std::string& path) { note(MetDiskFault::Kind::missing, path, 0); }

void MetFaults::replace(ino_t file, std::uint64_t begin, std::uint64_t end) {
  const auto found = container_.stored.damage.find(file);
  if (found == container_.stored.damage.end()) return;
  found->second.bytes.remove(begin, end);
  if (begin == 0 && end == UINT64_MAX) extend(file);
}

void MetFaults::extend(ino_t file) {
  const auto found = container_.stored.damage.find(file);
  if (found != container_.stored.damage.end()) found->second.is_shortened = false;
  if (const auto met = only_short_.extract(file)) repair(MetDiskFault::Kind::damage, met.mapped());
}

void MetFaults::settle_name(const std::string& path) {
  std::set<std::string>& missing = container_.stored.missing;
  if (missing.erase(path) > 0) repair(MetDiskFault::Kind::missing, path);
  const std::string directory = path + "/";
  auto below = missing.lower_bound(directory);
  for (; below != missing.end() && below->starts_with(directory); below = missing.erase(below))
    repair(MetDiskFault::Kind::missing, *below);
}

// The process may still find that it needs what was lost, so the note changes and does not vanish.
void MetFaults::repair(MetDiskFault::Kind kind, const std::string& path) {
  const auto is_repaired = [&](const MetDiskFault& met) {
    return met.kind == kind && met.path == path;
  };
  if (std::erase_if(container_.notes.met_disk_faults, is_repaired) > 0)
    note(MetDiskFault::Kind::repaired, path, 0);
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
