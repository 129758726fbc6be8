// PageCache: the content of one file as the kernel caches it, and how it differs from the content
// on the disk.
//
// Only the newest content is stored. Each page keeps undo records for its non-durable writes,
// oldest first. Undoing all of them gives the content on disk, and undoing only the newest ones
// gives an intermediate version. This keeps copying cheap: a sync just drops undo records, a
// 100-byte append copies 100 bytes, and a write of whole pages shares the writer's buffer.
//
// A page with undo records is either dirty or lost. The next sync writes a dirty page. A lost page
// looks clean, although the disk holds different content. Pages become lost through failed syncs,
// lost writes and misdirected writes (after Rebello et al., "Can Applications Recover from fsync
// Failures?", ATC'20).
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "base/slice.h"
#include "sim/disk/choices.h"

namespace faultline::sim {

inline constexpr std::size_t page_bytes = 4096;
inline constexpr std::size_t sector_bytes = 512;

class PageCache {
 public:
  /// `used` counts the bytes in use on the disk, and is updated as the file grows or shrinks.
  explicit PageCache(std::uint64_t& used) : used_(used) {}
  ~PageCache() { used_ -= size_; }
  PageCache(const PageCache&) = delete;
  PageCache& operator=(const PageCache&) = delete;

  std::uint64_t size() const { return size_; }
  /// Returns the number of the newest change.
  std::uint64_t version() const { return version_; }
  Slice read(std::uint64_t offset, std::size_t count) const;
  /// Writes at most `limit` bytes of `pieces` as a single change.
  void write(std::uint64_t offset, std::span<const Slice> pieces, std::uint64_t limit);
  void truncate(std::uint64_t size);
  /// See CachedFile::next_content().
  std::uint64_t next_content(std::uint64_t offset) const;

  // --- what a sync that was issued at `version` does ---
  /// Returns the pages that the sync has to write, in order.
  std::vector<std::uint32_t> dirty_pages(std::uint64_t version) const;
  /// The same for a sync of the bytes from `begin` up to `end`. It makes the length durable too, so
  /// it also writes the pages of appends and truncations.
  std::vector<std::uint32_t> dirty_pages(std::uint64_t version, std::uint64_t begin,
                                         std::uint64_t end) const;
  /// Records that the page has reached the disk.
  void settle_page(std::uint32_t page, std::uint64_t version);
  void settle_size(std::uint64_t version);
  /// Call this function after the last settle_page().
  void sweep();
  /// Records that the page has not reached the disk, although the kernel believes it has. The page
  /// is clean, and still reads as the new content.
  void lose_page(std::uint32_t page, std::uint64_t version);
  /// Silently overwrites the on-disk copy of `victim` with the content of `page`. Returns: false if
  /// `victim` is not clean.
  bool misdirect(std::uint32_t page, std::uint32_t victim);

  // --- what a power loss would leave: see FileState ---
  std::uint64_t durable_prefix() const;
  bool has_durable_size() const { return size_changes_.empty(); }
  bool has_unsettled_pages() const { return !unsettled_.empty(); }
  bool may_regrow() const;
  /// Returns the content without any change that is not durable.
  Slice read_durable() const;

  // --- at rest ---
  /// Flips a bit on the disk and in the cache. Requires: the page is clean. Returns: false if it
  /// holds nothing.
  bool flip_bit(std::uint64_t offset, unsigned bit);
  void make_unreadable(std::uint32_t page);
  /// Whether a page of the range cannot be read from the disk and is not cached either.
  bool is_unreadable(std::uint64_t offset, std::uint64_t count) const;
  /// Evicts clean pages from the cache, so reads of lost pages now return the on-disk content. A
  /// page stays cached if `spare(page)` returns true.
  template <class Spare>
  std::size_t evict(Spare&& spare);

  struct Loss {
    std::size_t pages = 0;  // The number of pages that lost their newest version.
    std::size_t torn = 0;
    bool length = false;
  };
  /// Simulates a power loss. `choices` decides which non-durable changes survive, and those become
  /// durable. If `is_ordered` is true, appended data reaches the disk before the new length, as
  /// with data=ordered (ext4(5)).
  Loss power_loss(Choices& choices, bool is_ordered);

  std::size_t page_count() const { return pages_.size(); }
  bool is_clean(std::uint32_t page) const {
    return page < pages_.size() && pages_[page].undo.empty();
  }

 private:
  struct Undo {
    std::uint64_t version;
    std::uint16_t offset;
    std::uint16_t bytes;
    Slice old;  // An empty slice means that the old bytes were zeros.
  };
  struct Page {
    Slice content;             // The slice has page_bytes bytes, or is empty for a page of zeros.
    std::uint16_t filled = 0;  // The bytes from this position on are zeros.
    // True if no other Slice shares the content, which can then be changed in place.
    bool owned = false;
    bool dirty = false;
    bool listed = false;  // Whether the page is in unsettled_.
    bool unreadable = false;
    bool cached = true;
    std::vector<Undo> undo;
  };
  struct SizeChange {
    std::uint64_t version;
    std::uint64_t size;
  };

  void write_piece(std::uint64_t offset, const Slice& piece);
  void write_part(Page& page, std::size_t at, Bytes bytes);
  void zero_from(std::uint32_t page, std::size_t at);
  void mark_dirty(std::uint32_t page);
  void set_size(std::uint64_t size);
  static void own(Page& page);
  static Slice version_of(const Page& page, std::size_t kept);
  static std::vector<std::size_t> versions_of(const Page& page);
  void set_content(Page& page, Slice content);
  void decide_page(Page& page, Choices& choices, Loss& loss);
  void decide_journal(Choices& choices);
  void undo_from(std::uint64_t version);
  void decide_length(Choices& choices, Loss& loss);
  void forget_unsettled(std::size_t index);

  std::uint64_t& used_;
  std::uint64_t version_ = 0;
  std::uint64_t size_ = 0;
  std::uint64_t durable_size_ = 0;
  std::vector<SizeChange> size_changes_;  // The size changes that are not durable, oldest first.
  std::vector<Page> pages_;
  std::vector<std::uint32_t> unsettled_;  // The pages that have undo records.
  bool any_unreadable_ = false;
};

template <class Spare>
std::size_t PageCache::evict(Spare&& spare) {
  std::size_t changed = 0;
  for (std::size_t i = 0; i < unsettled_.size();) {
    Page& page = pages_[unsettled_[i]];
    if (page.dirty || spare(unsettled_[i])) {
      ++i;
      continue;
    }
    set_content(page, version_of(page, 0));
    ++changed;
    forget_unsettled(i);
  }
  if (any_unreadable_) {
    for (Page& page : pages_) page.cached = page.dirty || !page.unreadable;
  }
  return changed;
}

}  // namespace faultline::sim
