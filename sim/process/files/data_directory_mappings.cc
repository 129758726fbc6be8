// The calls that map the files of the data directory, and what keeps a mapping and the simulated
// disk in step.
//
// A mapping shows the kernel's copy. The supervisor collects the stores into it before any call
// whose result depends on them, once a second, and when the program ends in any way. It follows
// files and not addresses, so munmap(), close(), fork() and exit need no handling.
#include <sys/mman.h>

#include <algorithm>
#include <vector>

#include "sim/process/files/data_directory.h"
#include "sim/process/files/file_copy.h"

namespace faultline::sim::process {
namespace {

// A power loss can leave a mapped page in any of the states that were collected.
constexpr Duration collection_interval = 1s;

std::uint64_t whole_pages(std::uint64_t size) {
  constexpr std::uint64_t page = CachedFile::page_bytes;
  return size > UINT64_MAX - page ? size : (size + page - 1) / page * page;
}

}  // namespace

DataDirectory::FollowedFile* DataDirectory::follow(const Descriptor& file) {
  const struct stat status = file.status();
  if (status.st_dev != device_ || !S_ISREG(status.st_mode)) return nullptr;
  if (FollowedFile* known = followed(status.st_dev, status.st_ino)) return known;

  const std::optional<std::string> path = path_of(file);
  std::shared_ptr<CachedFile> cached = path ? cache_->find_cached(*path) : nullptr;
  if (is_unnamed(file)) cached = cache_->make_unnamed();
  Descriptor copy = reopen(file, O_RDONLY);
  if (!cached || !copy) return nullptr;

  followed_.push_back({.inode = status.st_ino,
                       .path = path.value_or(""),
                       .copy = std::move(copy),
                       .cached = std::move(cached),
                       .is_unnamed = !path});
  return &followed_.back();
}

DataDirectory::FollowedFile* DataDirectory::followed(dev_t device, ino_t inode) {
  if (device != device_) return nullptr;
  const auto found = std::ranges::find(followed_, inode, &FollowedFile::inode);
  return found == followed_.end() ? nullptr : &*found;
}

void DataDirectory::note_mapping(FollowedFile& file, std::uint64_t begin, std::uint64_t end) {
  file.mapped.add(begin, end);
  met_.map(file.inode, file.path, begin, end);
}

Outcome DataDirectory::mmap(Thread& thread, Address, std::size_t size, int protection, int flags,
                            int file, off_t offset) {
  const Descriptor opened = thread.process->borrow(file);
  const bool may_store =
      (flags & MAP_SHARED) != 0 && (::fcntl(opened.number(), F_GETFL) & O_ACCMODE) == O_RDWR;
  FollowedFile* mapped = follow(opened);
  if (mapped == nullptr) {
    if (may_store) outside_.before_shared_mapping(opened);
    return Native{};
  }

  const long result = thread.tracee.carry_out();
  if (result < 0) return result;
  const auto begin = static_cast<std::uint64_t>(offset);
  note_mapping(*mapped, begin, begin + whole_pages(size));
  if (may_store) mapped->may_become_writable = true;
  if (may_store && (protection & PROT_WRITE) != 0) mapped->is_writable = true;

  const auto address = static_cast<Address>(result);
  mapped_addresses_.add(address, address + whole_pages(size));
  if (mapped->cached->readable_bytes(begin, size) < size)
    update_guards(thread, address, whole_pages(size));
  return result;
}

Outcome DataDirectory::mprotect(Thread& thread, Address address, std::size_t size) {
  const auto is_undecided = [](const FollowedFile& file) {
    return file.may_become_writable && !file.is_writable;
  };
  if (!mapped_addresses_.overlaps(address, address + size) ||
      std::ranges::none_of(followed_, is_undecided))
    return Native{};

  for (const MappedPart& part : mapped_parts(thread, address, size)) {
    FollowedFile* file = followed(part.device, part.inode);
    if (file != nullptr && part.is_shared && file->may_become_writable) file->is_writable = true;
  }
  return Native{};
}

Outcome DataDirectory::mremap(Thread& thread, Address address, std::size_t old_size,
                              std::size_t size) {
  if (!mapped_addresses_.overlaps(address, address + 1)) return Native{};
  if (has_guards_) join_mapping(thread, address, whole_pages(old_size));
  const long result = thread.tracee.carry_out();
  if (result < 0) {
    update_guards(thread, address, whole_pages(old_size));
    return result;
  }

  const auto moved = static_cast<Address>(result);
  update_guards(thread, moved, whole_pages(size));
  for (const MappedPart& part : mapped_parts(thread, moved, whole_pages(size))) {
    FollowedFile* file = followed(part.device, part.inode);
    if (file == nullptr) continue;
    note_mapping(*file, part.begin, part.end);
    mapped_addresses_.add(moved, moved + whole_pages(size));
  }
  return result;
}

// MS_ASYNC does nothing on Linux. A range with a gap fails with ENOMEM, but its parts are synced.
Outcome DataDirectory::msync(Thread& thread, Address address, std::size_t size) {
  const long result = thread.tracee.carry_out();
  if ((result < 0 && result != -ENOMEM) || size == 0) return result;

  std::vector<SyncedRange> ranges;
  for (const MappedPart& part : mapped_parts(thread, address, whole_pages(size))) {
    if (!part.is_shared) continue;
    if (part.device != device_)
      outside_.sync(find_file(container_, part.path), part.begin, part.end);
    FollowedFile* file = followed(part.device, part.inode);
    if (file == nullptr || !file->may_become_writable) continue;
    collect(*file, part.begin, part.end);
    ranges.push_back({file->cached, file->path, part.begin, part.end});
  }
  return ranges.empty() ? result : sync_ranges(std::move(ranges), result);
}

Outcome DataDirectory::sync_ranges(std::vector<SyncedRange> ranges, long result) {
  std::string path = ranges.front().path;
  const auto sync_each = [ranges = std::move(ranges)]() -> Result<> {
    for (const SyncedRange& range : ranges) TRY(range.file->sync(range.begin, range.end));
    return {};
  };
  return start_sync(sync_each, std::move(path), result);
}

Duration DataDirectory::age_of_stores() const {
  return uncollected_since_ ? env_.clock.now() - *uncollected_since_ : Duration{};
}

// Bit rot goes first, because the difference would otherwise pass for a store that repairs it.
void DataDirectory::collect(FollowedFile& file, std::uint64_t begin, std::uint64_t end) {
  if (!file.is_writable && !file.is_unnamed) return;
  show_flipped_bits();

  const ByteRanges stored =
      file.is_unnamed ? store_whole(file.copy, *file.cached, age_of_stores())
                      : store_differences(file.copy, *file.cached, begin,
                                          std::min(whole_pages(end), file.cached->size()),
                                          age_of_stores(), met_.damaged_bytes(file.inode));
  for (const auto& [from, to] : stored) {
    met_.replace(file.inode, from, to);
    container_.notes.written_bytes += to - from;
  }
}

void DataDirectory::collect(const struct stat& file, std::uint64_t begin, std::uint64_t end) {
  if (FollowedFile* known = followed(file.st_dev, file.st_ino)) collect(*known, begin, end);
}

void DataDirectory::collect_all() {
  if (!device_) return;
  for (FollowedFile& file : followed_) {
    if (!file.is_unnamed) collect(file, 0, UINT64_MAX);
  }
  outside_.collect_all(age_of_stores());
}

// A removed file must not keep its space on the simulated disk.
void DataDirectory::forget_removed(const struct stat& file) {
  if (file.st_dev != device_ || file.st_nlink != 1) return;
  std::erase_if(followed_, [&](const FollowedFile& known) {
    return known.inode == file.st_ino && known.copy.status().st_nlink == 0;
  });
}

void DataDirectory::before_turn() {
  if (!device_) return;
  show_flipped_bits();
  if (age_of_stores() >= collection_interval) {
    collect_all();
    uncollected_since_.reset();
  }
  if (!uncollected_since_) uncollected_since_ = env_.clock.now();
}

// The disk's page has all of its flips already, so they have to be compared together.
void DataDirectory::show_flipped_bits() {
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::vector<FlippedBit>> pages;
  for (const FlippedBit& bit : cache_->take_flipped_bits())
    pages[{bit.file, bit.offset / CachedFile::page_bytes}].push_back(bit);
  for (const auto& [page, bits] : pages) show(bits);
}

void DataDirectory::show(std::span<const FlippedBit> bits) {
  const std::string& path = bits.front().path;
  const auto mapped = std::ranges::find(followed_, bits.front().file,
                                        [](const FollowedFile& file) { return file.cached->id(); });
  const bool is_mapped = mapped != followed_.end();
  // The next start compares the whole file, and until then its name in the copy is uncertain.
  if (!is_mapped && !container_.unfinished_change.paths.empty()) return;
  const Descriptor named(::open((copy_ + "/" + path).c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  const Descriptor copy = reopen(is_mapped ? mapped->copy : named, O_RDWR);
  const std::unique_ptr<CachedFile> cached = cache_->find_cached(path);
  if (!copy || !cached) return;

  const std::uint64_t page = bits.front().offset - bits.front().offset % CachedFile::page_bytes;
  const Slice on_disk = cached->content(page, CachedFile::page_bytes);
  std::vector<std::uint8_t> seen(on_disk.size());
  if (::pread(copy.number(), seen.data(), seen.size(), static_cast<off_t>(page)) !=
      std::ssize(seen))
    return;

  std::vector<std::uint8_t> rotten = seen;
  std::set<std::size_t> positions;
  for (const FlippedBit& bit : bits) {
    if (bit.offset - page >= rotten.size()) continue;
    rotten[bit.offset - page] ^= bit.mask;
    positions.insert(bit.offset - page);
  }
  // A page with an uncollected store is dirty, so it is not read from the disk again.
  if (is_mapped && mapped->is_writable && !std::ranges::equal(rotten, on_disk.bytes())) return;

  const struct stat status = copy.status();
  for (const std::size_t at : positions) {
    const std::uint64_t offset = page + at;
    FileDamage& damage = container_.stored.damage[status.st_ino];
    damage.bytes.add(offset, offset + 1);
    if (seen[at] == on_disk.bytes()[at]) continue;

    damage.is_unreported = true;
    std::ignore = ::pwrite(copy.number(), on_disk.data() + at, 1, static_cast<off_t>(offset));
    touch(copy, duration_of(status.st_mtim).value_or(Duration{}));
    if (is_mapped && mapped->mapped.overlaps(offset, offset + 1))
      met_.map(status.st_ino, path, offset, offset + 1);
  }
}

}  // namespace faultline::sim::process
