#include "sim/disk/disk_image.h"

#include <algorithm>

#include "sim/disk/disk.h"

namespace faultline::sim {
namespace {

void add_entries(const Inode& directory, const std::string& prefix, DiskImage& image) {
  for (const auto& [name, inode] : directory.entries) {
    if (inode->is_directory) {
      image.entries.push_back({prefix + name, std::nullopt});
      add_entries(*inode, prefix + name + "/", image);
    } else {
      // Copy the bytes, because the cache may later change its pages in place.
      image.entries.push_back(
          {prefix + name, Slice::copy_of(inode->cache.read(0, inode->cache.size()).bytes())});
    }
  }
}

void write_durably(PageCache& cache, const Slice& content) {
  cache.write(0, std::span(&content, 1), content.size());
  for (const std::uint32_t page : cache.dirty_pages(cache.version()))
    cache.settle_page(page, cache.version());
  cache.settle_size(cache.version());
  cache.sweep();
}

}  // namespace

DiskImage SimDisk::image() const {
  DiskImage image;
  add_entries(*names_->find("").value(), "", image);
  return image;
}

std::optional<Slice> SimDisk::peek(std::string_view path, std::uint64_t from) const {
  const Result<std::shared_ptr<Inode>> found = names_->find(path);
  if (!found || (*found)->is_directory) return std::nullopt;
  const PageCache& cache = (*found)->cache;
  if (!cache.is_unreadable(0, cache.size())) return cache.read(from, cache.size());

  // No node can get the bytes of an unreadable page, so they are shown as zeros.
  std::string readable(as_text(cache.read(0, cache.size())));
  for (std::size_t at = 0; at < readable.size(); at += page_bytes) {
    const std::size_t count = std::min(page_bytes, readable.size() - at);
    if (cache.is_unreadable(at, count)) readable.replace(at, count, count, '\0');
  }
  return Slice::copy_of(readable.erase(0, from));
}

std::vector<DirectoryEntry> SimDisk::peek_directory(std::string_view path) const {
  std::vector<DirectoryEntry> entries;
  if (const Result<std::shared_ptr<Inode>> found = names_->find(path)) {
    for (const auto& [name, inode] : (*found)->entries)
      entries.push_back({name, inode->is_directory});
  }
  return entries;
}

void SimDisk::restore(const DiskImage& image) {
  wipe();
  for (const DiskImage::Entry& entry : image.entries) {
    const std::shared_ptr<Inode> inode = names_->create(entry.path, !entry.content).value();
    if (entry.content && !entry.content->empty()) write_durably(inode->cache, *entry.content);
    inode->has_new_fault = true;
  }
  names_->settle_all();
}

}  // namespace faultline::sim
