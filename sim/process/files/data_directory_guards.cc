// Raises SIGBUS when a program touches an unreadable page through a mapping.
//
// A guard (mapped_parts.h) takes the place of each such page. A page leaves the cache only between
// two starts, so it is known to be unreadable when it is mapped. It becomes readable when the
// program overwrites it or cuts it off. Each process then loses that guard at its next call.
#include <sys/mman.h>

#include <algorithm>

#include "sim/process/files/data_directory.h"
#include "sim/process/files/file_copy.h"

namespace faultline::sim::process {
namespace {

MappedPart page_of_part(MappedPart part, std::uint64_t offset) {
  part.address += offset - part.begin;
  part.begin = offset;
  part.end = offset + CachedFile::page_bytes;
  return part;
}

}  // namespace

void DataDirectory::remap(Thread& thread, const FollowedFile& file, const MappedPart& part) {
  map_again(thread, part, part.is_shared && file.may_become_writable ? O_RDWR : O_RDONLY);
}

void DataDirectory::update_guards(Thread& thread, Address address, std::size_t size) {
  for (const MappedPart& part : mapped_parts(thread, address, size)) {
    FollowedFile* file = followed(part.device, part.inode);
    if (file == nullptr) continue;
    for (std::uint64_t at = part.begin; at < part.end; at += CachedFile::page_bytes) {
      if (!part.is_guard) at += file->cached->readable_bytes(at, part.end - at);
      const bool is_unreadable = file->cached->readable_bytes(at, 1) == 0;
      if (at == part.end || is_unreadable == part.is_guard) continue;

      MappedPart page = page_of_part(part, at);
      page.is_guard = is_unreadable;
      remap(thread, *file, page);
      if (is_unreadable) file->guarded.insert(at);
      has_guards_ = true;
    }
  }
}

// mremap() takes only one mapping, and guards have split it. A private mapping that is writable
// stays split, because it would lose its stores.
void DataDirectory::join_mapping(Thread& thread, Address address, std::size_t size) {
  const std::vector<MappedPart> parts = mapped_parts(thread, address, size);
  if (parts.size() < 2) return;
  MappedPart whole = parts.front();
  for (const MappedPart& part : std::span(parts).subspan(1)) {
    const bool continues = part.device == whole.device && part.inode == whole.inode &&
                           part.protection == whole.protection &&
                           part.is_shared == whole.is_shared && part.begin == whole.end &&
                           part.address - whole.address == part.begin - whole.begin;
    if (!continues) return;
    whole.end = part.end;
  }

  whole.is_guard = false;
  const FollowedFile* file = followed(whole.device, whole.inode);
  if (file != nullptr && (whole.is_shared || (whole.protection & PROT_WRITE) == 0))
    remap(thread, *file, whole);
}

void DataDirectory::after_call(Thread& thread) {
  if (!has_guards_) return;
  for (FollowedFile& file : followed_) {
    repaired_pages_ += std::erase_if(
        file.guarded, [&](std::uint64_t at) { return file.cached->readable_bytes(at, 1) == 1; });
  }
  if (std::exchange(repaired_pages_of_[thread.process->id], repaired_pages_) != repaired_pages_)
    update_guards(thread, 0, SIZE_MAX);
}

void DataDirectory::on_bus_error(const Thread& thread) {
  if (!has_guards_) return;
  const std::optional<Address> address = thread.tracee.fault_address();
  if (!address) return;
  for (const MappedPart& part : mapped_parts(thread, *address, 1)) {
    if (part.is_guard && part.device == device_)
      met_.fail(Error(Errc::io_error),
                part.path.substr(std::string_view(data_directory).size() + 1));
  }
}

// The copy has zeros for an unreadable page, but a cut within that page brings it back into the
// cache.
void DataDirectory::load_last_page(const Descriptor& file, const CachedFile& cached) {
  const std::uint64_t page = cached.size() - cached.size() % CachedFile::page_bytes;
  if (cached.readable_bytes(page, 1) == 0) return;
  const Slice content = cached.content(page, CachedFile::page_bytes);
  std::ignore = ::pwrite(reopen(file, O_RDWR).number(), content.data(), content.size(),
                         static_cast<off_t>(page));
}

}  // namespace faultline::sim::process
