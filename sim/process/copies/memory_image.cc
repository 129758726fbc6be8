#include "sim/process/copies/memory_image.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>
#include <sstream>

namespace faultline::sim::process {
namespace {

constexpr std::size_t memory_page_bytes = 4096;
constexpr std::size_t image_bytes_max = std::size_t{1} << 30;

/// One entry of /proc/PID/smaps.
struct Area {
  Region region;
  std::string rights;
  std::uint64_t offset = 0;
  std::string name;
  bool has_changes = false;
  std::string flags;  // Each has two letters, and a blank on both sides.

  bool has_flag(const std::string& flag) const {
    return flags.find(" " + flag + " ") != std::string::npos;
  }
};

std::vector<Area> areas_of(const Remote& process) {
  std::vector<Area> areas;
  std::istringstream lines(process.proc_text("smaps"));
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string first;
    words >> first;
    if (first == "VmFlags:") areas.back().flags = line + " ";
    if (std::size_t size = 0; (first == "Anonymous:" || first == "Swap:") && words >> size)
      areas.back().has_changes = areas.back().has_changes || size > 0;
    if (first.ends_with(':')) continue;

    Area& area = areas.emplace_back();
    area.region.address = std::stoull(first, nullptr, 16);
    area.region.size =
        std::stoull(first.substr(first.find('-') + 1), nullptr, 16) - area.region.address;
    std::string ignored;
    words >> area.rights >> std::hex >> area.offset >> ignored >> ignored >> std::ws;
    std::getline(words, area.name);
  }
  return areas;
}

// An exec makes these, and puts them at the same addresses for the same executable.
bool comes_with_exec(const Area& area) {
  return area.name.starts_with("[v") || area.name == Vdso::path;
}

/// Returns the pages that are neither absent nor those of a file.
Result<std::vector<Region>> changed_pages(const Descriptor& page_map, Region region) {
  constexpr std::uint64_t is_present_or_swapped = std::uint64_t{3} << 62;
  constexpr std::uint64_t is_of_file = std::uint64_t{1} << 61;
  std::vector<std::uint64_t> entries(region.size / memory_page_bytes);
  const auto bytes = static_cast<ssize_t>(std::span(entries).size_bytes());
  if (::pread(page_map.number(), entries.data(), static_cast<std::size_t>(bytes),
              static_cast<off_t>(region.address / memory_page_bytes * sizeof entries[0])) != bytes)
    return not_copied("this machine hides which pages it has changed");

  std::vector<Region> changed;
  for (std::size_t index = 0; index < entries.size(); ++index) {
    if ((entries[index] & is_present_or_swapped) == 0 || (entries[index] & is_of_file) != 0)
      continue;
    const Address page = region.address + index * memory_page_bytes;
    if (changed.empty() || changed.back().address + changed.back().size != page)
      changed.push_back({page, 0});
    changed.back().size += memory_page_bytes;
  }
  return changed;
}

}  // namespace

Result<MemoryImage> MemoryImage::take(const Remote& process) {
  MemoryImage image;
  TRY(image.save_layout(process));
  TRY(image.add_mappings(process));
  TRY(image.save_pages(process));
  return image;
}

Result<> MemoryImage::add_mappings(const Remote& process) {
  constexpr std::size_t scanned_bytes_max = std::size_t{64} << 30;
  const Descriptor page_map = process.proc_file("pagemap");
  for (const Area& area : areas_of(process)) {
    if (comes_with_exec(area)) continue;
    const bool is_shared = area.rights.ends_with('s');
    const bool is_deleted = is_deleted_path(area.name);
    if (is_shared && (area.has_flag("mw") || is_deleted || !area.name.starts_with('/')))
      return not_copied("it has the shared memory " + area.name);
    if (area.has_changes && area.region.size > scanned_bytes_max)
      return not_copied("it has a mapping of more than 64 GiB");

    Mapping& mapping = mappings_.emplace_back(Mapping{area.region});
    mapping.protection = (area.has_flag("rd") ? PROT_READ : 0) |
                         (area.has_flag("wr") ? PROT_WRITE : 0) |
                         (area.has_flag("ex") ? PROT_EXEC : 0);
    mapping.flags = (is_shared ? MAP_SHARED : MAP_PRIVATE) |
                    (area.has_flag("nr") ? MAP_NORESERVE : 0) |
                    (area.has_flag("gd") ? MAP_GROWSDOWN : 0);
    for (const auto& [flag, advice] : {std::pair("dc", MADV_DONTFORK),
                                       {"wf", MADV_WIPEONFORK},
                                       {"hg", MADV_HUGEPAGE},
                                       {"nh", MADV_NOHUGEPAGE}}) {
      if (area.has_flag(flag)) mapping.advice.push_back(advice);
    }

    // A JVM deletes a library that it has unpacked, once it is loaded.
    if (is_deleted) {
      mapping.changed = {area.region};
    } else if (area.has_changes) {
      mapping.changed = TRY(changed_pages(page_map, area.region));
    }
    if (area.name.starts_with('/') && !is_deleted) {
      mapping.file = process.version_of(area.name);
      mapping.offset = area.offset;
    }
    for (const Region& changed : mapping.changed) bytes_ += changed.size;
  }
  return bytes_ <= image_bytes_max ? Result<>() : not_copied("it uses more than 1 GiB of memory");
}

// The file /proc/PID/mem can also read the pages that the process cannot.
Result<> MemoryImage::save_pages(const Remote& process) {
  void* memory = ::mmap(nullptr, bytes_, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
  if (memory == MAP_FAILED) return not_copied("there is no memory for its copy");
  pages_.reset(static_cast<char*>(memory), [size = bytes_](char* all) { ::munmap(all, size); });

  const Descriptor file = process.proc_file("mem");
  char* next = pages_.get();
  for (const Mapping& mapping : mappings_) {
    for (const auto& [address, size] : mapping.changed) {
      if (!process.tracee().read(address, next, size) &&
          ::pread(file.number(), next, size, static_cast<off_t>(address)) !=
              static_cast<ssize_t>(size))
        return not_copied("some of its memory cannot be read");
      next += size;
    }
  }
  return {};
}

Result<> MemoryImage::save_layout(const Remote& process) {
  if (process.tracee().call(SYS_prctl, PR_SET_MM, PR_SET_MM_MAP_SIZE, process.scratch(), 0, 0) != 0)
    return not_copied("this kernel lacks CONFIG_CHECKPOINT_RESTORE");

  // The fields of proc_pid_stat(5) are numbered from 1, and the second one is in parentheses.
  const std::string text = process.proc_text("stat");
  std::istringstream words(text.substr(text.rfind(')') + 1));
  std::vector<std::string> fields(3);
  for (std::string word; words >> word;) fields.push_back(word);
  const auto field = [&](std::size_t number) { return std::stoull(fields.at(number)); };

  layout_ = {.start_code = field(26),
             .end_code = field(27),
             .start_data = field(45),
             .end_data = field(46),
             .start_brk = field(47),
             .brk = static_cast<Address>(process.tracee().call(SYS_brk, 0)),
             .start_stack = field(28),
             .arg_start = field(48),
             .arg_end = field(49),
             .env_start = field(50),
             .env_end = field(51),
             .auxv = nullptr,
             .auxv_size = 0,
             .exe_fd = UINT32_MAX};
  return {};
}

Result<> MemoryImage::restore(const Remote& process, FileIds& ids) const {
  for (const Area& area : areas_of(process)) {
    if (!comes_with_exec(area))
      TRY(process.call(SYS_munmap, area.region.address, area.region.size));
  }

  const char* next = pages_.get();
  for (const Mapping& mapping : mappings_) {
    const auto& [begin, length] = mapping.region;
    TRY(map(mapping, process, ids));
    for (const auto& [address, size] : mapping.changed) {
      if (!process.tracee().write(address, next, size))
        return not_copied("the memory of its copy cannot be written");
      next += size;
    }
    if (!mapping.changed.empty() && (mapping.protection & PROT_WRITE) == 0)
      TRY(process.call(SYS_mprotect, begin, length, mapping.protection));
  }

  TRY(process.call(SYS_prctl, PR_SET_MM, PR_SET_MM_MAP, process.put(layout_), sizeof layout_, 0));
  return {};
}

Result<> MemoryImage::map(const Mapping& mapping, const Remote& process, FileIds& ids) {
  const auto& [begin, length] = mapping.region;
  const long file = mapping.file ? TRY(process.open(*mapping.file, O_RDONLY, ids)) : -1;
  const int protection = mapping.protection | (mapping.changed.empty() ? 0 : PROT_WRITE);
  const int flags = mapping.flags | MAP_FIXED_NOREPLACE | (mapping.file ? 0 : MAP_ANONYMOUS);
  TRY(process.call(SYS_mmap, begin, length, protection, flags, file, mapping.offset));
  if (mapping.file) TRY(process.call(SYS_close, file));

  for (const int advice : mapping.advice) TRY(process.call(SYS_madvise, begin, length, advice));
  return {};
}

}  // namespace faultline::sim::process
