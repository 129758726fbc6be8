#include "sim/disk/page_cache.h"

#include <algorithm>
#include <cstring>

namespace faultline::sim {
namespace {

std::uint32_t page_of(std::uint64_t offset) {
  return static_cast<std::uint32_t>(offset / page_bytes);
}

Slice copy_page(const Slice& content) {
  Buffer copy(page_bytes);
  if (content.empty()) {
    std::memset(copy.data(), 0, page_bytes);
  } else {
    std::memcpy(copy.data(), content.data(), page_bytes);
  }
  return std::move(copy).freeze();
}

bool is_zero(Bytes bytes) {
  return std::all_of(bytes.begin(), bytes.end(), [](std::uint8_t byte) { return byte == 0; });
}

}  // namespace

Slice PageCache::read(std::uint64_t offset, std::size_t count) const {
  if (offset >= size_ || count == 0) return {};

  const std::size_t wanted =
      static_cast<std::size_t>(std::min<std::uint64_t>(count, size_ - offset));
  const std::size_t start = offset % page_bytes;
  if (start + wanted <= page_bytes && page_of(offset) < pages_.size()) {
    const Page& page = pages_[page_of(offset)];
    if (!page.owned && !page.content.empty()) return page.content.part(start, wanted);
  }

  Buffer result(wanted);
  std::size_t done = 0;
  while (done < wanted) {
    const std::size_t at = (offset + done) % page_bytes;
    const std::size_t part = std::min(wanted - done, page_bytes - at);
    const std::uint32_t index = page_of(offset + done);
    if (index < pages_.size() && !pages_[index].content.empty()) {
      std::memcpy(result.data() + done, pages_[index].content.data() + at, part);
    } else {
      std::memset(result.data() + done, 0, part);
    }
    done += part;
  }
  return std::move(result).freeze();
}

void PageCache::write(std::uint64_t offset, std::span<const Slice> pieces, std::uint64_t limit) {
  ++version_;
  std::uint64_t at = offset;
  for (const Slice& piece : pieces) {
    const std::size_t part =
        static_cast<std::size_t>(std::min<std::uint64_t>(piece.size(), limit - (at - offset)));
    if (part > 0) write_piece(at, piece.part(0, part));
    at += part;
  }
  if (at > size_ && at > offset) set_size(at);
}

void PageCache::write_piece(std::uint64_t offset, const Slice& piece) {
  if (page_of(offset + piece.size() - 1) >= pages_.size())
    pages_.resize(page_of(offset + piece.size() - 1) + 1);

  std::size_t done = 0;
  while (done < piece.size()) {
    const std::size_t at = (offset + done) % page_bytes;
    const std::size_t part = std::min(piece.size() - done, page_bytes - at);
    const std::uint32_t index = page_of(offset + done);
    Page& page = pages_[index];

    if (part == page_bytes) {
      page.undo.push_back({version_, 0, page_bytes, std::move(page.content)});
      page.content = piece.part(done, part);
      page.filled = page_bytes;
      page.owned = false;
      page.unreadable = false;
    } else {
      write_part(page, at, piece.bytes().subspan(done, part));
    }

    mark_dirty(index);
    done += part;
  }
}

void PageCache::write_part(Page& page, std::size_t at, Bytes bytes) {
  own(page);
  const bool over_zeros = at >= page.filled;
  Slice old = over_zeros ? Slice() : Slice::copy_of(page.content.bytes().subspan(at, bytes.size()));
  page.undo.push_back({version_, static_cast<std::uint16_t>(at),
                       static_cast<std::uint16_t>(bytes.size()), std::move(old)});
  std::memcpy(page.content.writable().data() + at, bytes.data(), bytes.size());
  page.filled = std::max(page.filled, static_cast<std::uint16_t>(at + bytes.size()));
}

void PageCache::truncate(std::uint64_t size) {
  ++version_;
  if (size < size_) {
    const std::uint32_t first = page_of(size);
    for (std::uint32_t page = first; page < pages_.size(); ++page)
      zero_from(page, page == first ? size % page_bytes : 0);
  }
  if (size != size_) set_size(size);
}

void PageCache::zero_from(std::uint32_t index, std::size_t at) {
  Page& page = pages_[index];
  if (at == 0) page.unreadable = false;  // The file releases the whole page.
  if (at >= page.filled) return;
  if (at == 0) {
    page.undo.push_back({version_, 0, page_bytes, std::move(page.content)});
    page.content = {};
    page.owned = false;
  } else {
    own(page);
    const std::size_t count = page_bytes - at;
    page.undo.push_back({version_, static_cast<std::uint16_t>(at),
                         static_cast<std::uint16_t>(count),
                         Slice::copy_of(page.content.bytes().subspan(at))});
    std::memset(page.content.writable().data() + at, 0, count);
  }
  page.filled = static_cast<std::uint16_t>(at);
  mark_dirty(index);
}

void PageCache::own(Page& page) {
  if (page.owned) return;
  page.content = copy_page(page.content);
  page.owned = true;
}

void PageCache::mark_dirty(std::uint32_t index) {
  Page& page = pages_[index];
  page.dirty = true;
  page.cached = true;
  if (page.listed) return;
  page.listed = true;
  unsettled_.push_back(index);
}

void PageCache::set_size(std::uint64_t size) {
  used_ += size - size_;  // The difference may wrap around, but the sum is never negative.
  size_ = size;
  size_changes_.push_back({version_, size});
}

std::vector<std::uint32_t> PageCache::dirty_pages(std::uint64_t version) const {
  std::vector<std::uint32_t> pages;
  for (const std::uint32_t index : unsettled_) {
    if (pages_[index].dirty && pages_[index].undo.front().version <= version)
      pages.push_back(index);
  }
  std::sort(pages.begin(), pages.end());
  return pages;
}

std::vector<std::uint32_t> PageCache::dirty_pages(std::uint64_t version, std::uint64_t begin,
                                                  std::uint64_t end) const {
  const auto changes_size = [&](const Undo& undo) {
    return std::ranges::binary_search(size_changes_, undo.version, {}, &SizeChange::version);
  };
  std::vector<std::uint32_t> pages = dirty_pages(version);
  std::erase_if(pages, [&](std::uint32_t index) {
    const std::uint64_t start = std::uint64_t{index} * page_bytes;
    const bool is_in_range = start < end && begin < start + page_bytes;
    return !is_in_range && std::ranges::none_of(pages_[index].undo, changes_size);
  });
  return pages;
}

std::uint64_t PageCache::next_content(std::uint64_t offset) const {
  for (std::uint64_t index = offset / page_bytes; index < pages_.size(); ++index) {
    if (!pages_[index].content.empty()) return index * page_bytes;
  }
  return UINT64_MAX;
}

void PageCache::settle_page(std::uint32_t index, std::uint64_t version) {
  Page& page = pages_[index];
  const auto newer = std::find_if(page.undo.begin(), page.undo.end(),
                                  [version](const Undo& undo) { return undo.version > version; });
  page.undo.erase(page.undo.begin(), newer);
  page.dirty = !page.undo.empty();
  page.unreadable = false;  // The disk remaps a completely overwritten sector to a spare sector.
}

void PageCache::sweep() {
  std::erase_if(unsettled_, [this](std::uint32_t index) {
    pages_[index].listed = !pages_[index].undo.empty();
    return !pages_[index].listed;
  });
}

void PageCache::forget_unsettled(std::size_t index) {
  pages_[unsettled_[index]].listed = false;
  unsettled_[index] = unsettled_.back();
  unsettled_.pop_back();
}

void PageCache::settle_size(std::uint64_t version) {
  const auto newer = std::ranges::upper_bound(size_changes_, version, {}, &SizeChange::version);
  if (newer != size_changes_.begin()) durable_size_ = std::prev(newer)->size;
  size_changes_.erase(size_changes_.begin(), newer);
}

void PageCache::lose_page(std::uint32_t index, std::uint64_t version) {
  Page& page = pages_[index];
  page.dirty = !page.undo.empty() && page.undo.back().version > version;
}

bool PageCache::misdirect(std::uint32_t index, std::uint32_t victim) {
  if (!is_clean(victim) || victim == index) return false;
  Page& hit = pages_[victim];
  hit.undo.push_back({0, 0, page_bytes, copy_page(pages_[index].content)});
  hit.listed = true;
  unsettled_.push_back(victim);
  return true;
}

std::uint64_t PageCache::durable_prefix() const {
  std::uint64_t end = durable_size_;
  for (const SizeChange& change : size_changes_) end = std::min(end, change.size);
  for (const std::uint32_t index : unsettled_) {
    for (const Undo& undo : pages_[index].undo)
      end = std::min(end, std::uint64_t{index} * page_bytes + undo.offset);
  }
  return end;
}

bool PageCache::may_regrow() const {
  std::uint64_t before = durable_size_;
  for (const SizeChange& change : size_changes_) {
    if (change.size < std::exchange(before, change.size)) return true;
  }
  return false;
}

Slice PageCache::read_durable() const {
  if (durable_prefix() == durable_size_) return read(0, durable_size_);
  std::vector<Slice> images;
  for (std::size_t index = 0; index * page_bytes < durable_size_; ++index)
    images.push_back(copy_page(index < pages_.size() ? version_of(pages_[index], 0) : Slice()));
  return concatenate(images).part(0, durable_size_);
}

bool PageCache::flip_bit(std::uint64_t offset, unsigned bit) {
  const std::uint32_t index = page_of(offset);
  if (offset >= size_ || index >= pages_.size() || pages_[index].content.empty()) return false;
  ENSURE(is_clean(index));
  own(pages_[index]);
  std::uint8_t& byte = pages_[index].content.writable()[offset % page_bytes];
  byte = static_cast<std::uint8_t>(byte ^ (1u << bit));
  pages_[index].filled = page_bytes;
  return true;
}

void PageCache::make_unreadable(std::uint32_t index) {
  if (index >= pages_.size()) return;
  pages_[index].unreadable = true;
  any_unreadable_ = true;
}

bool PageCache::is_unreadable(std::uint64_t offset, std::uint64_t count) const {
  if (!any_unreadable_ || count == 0) return false;
  for (std::uint64_t index = offset / page_bytes;
       index <= (offset + count - 1) / page_bytes && index < pages_.size(); ++index) {
    if (pages_[index].unreadable && !pages_[index].cached) return true;
  }
  return false;
}

/// Returns the page's content with only its oldest `kept` changes applied.
Slice PageCache::version_of(const Page& page, std::size_t kept) {
  if (kept == page.undo.size()) return page.content;
  Slice image = copy_page(page.content);
  for (std::size_t i = page.undo.size(); i > kept; --i) {
    const Undo& undo = page.undo[i - 1];
    std::uint8_t* at = image.writable().data() + undo.offset;
    if (undo.old.empty()) {
      std::memset(at, 0, undo.bytes);
    } else {
      std::memcpy(at, undo.old.data(), undo.bytes);
    }
  }
  return image;
}

/// Returns the number of undo records in each version of the page. The durable version comes first.
/// Each write adds one version, even if it had several pieces.
std::vector<std::size_t> PageCache::versions_of(const Page& page) {
  std::vector<std::size_t> versions{0};
  for (std::size_t i = 0; i < page.undo.size(); ++i) {
    if (i + 1 == page.undo.size() || page.undo[i + 1].version != page.undo[i].version)
      versions.push_back(i + 1);
  }
  return versions;
}

void PageCache::set_content(Page& page, Slice content) {
  page.owned = false;
  page.content = std::move(content);
  if (!page.content.empty() && is_zero(page.content)) page.content = {};
  page.filled = page.content.empty() ? 0 : page_bytes;
  page.undo.clear();
  page.dirty = false;
}

void PageCache::decide_page(Page& page, Choices& choices, Loss& loss) {
  if (!page.dirty) {  // The page is clean but lost, so the disk holds different content.
    set_content(page, version_of(page, 0));
    ++loss.pages;
    return;
  }

  const std::vector<std::size_t> versions = versions_of(page);
  if (choices.choose(Choices::Kind::tear, 2) == 0) {
    const std::uint64_t chosen = choices.choose(Choices::Kind::page, versions.size());
    loss.pages += chosen + 1 < versions.size();
    set_content(page, version_of(page, versions[chosen]));
    return;
  }

  // One version was on the disk, and a newer version was being written over it.
  const std::size_t last = versions.size() - 1;
  const std::uint64_t below = last > 1 ? choices.choose(Choices::Kind::torn_versions, last) : 0;
  const std::uint64_t above =
      below + 1 +
      (last - below > 1 ? choices.choose(Choices::Kind::torn_versions, last - below) : 0);

  const Slice old_image = copy_page(version_of(page, versions[below]));
  const Slice new_image = copy_page(version_of(page, versions[above]));
  for (std::size_t at = 0; at < page_bytes; at += sector_bytes) {
    if (std::memcmp(old_image.data() + at, new_image.data() + at, sector_bytes) == 0) continue;
    if (choices.choose(Choices::Kind::sector, 2) == 1)
      std::memcpy(old_image.writable().data() + at, new_image.data() + at, sector_bytes);
  }

  ++loss.pages;
  ++loss.torn;
  set_content(page, old_image);
}

void PageCache::decide_length(Choices& choices, Loss& loss) {
  std::uint64_t least = durable_size_;
  std::uint64_t most = durable_size_;
  for (const SizeChange& change : size_changes_) {
    least = std::min(least, change.size);
    most = std::max(most, change.size);
  }

  std::uint64_t chosen = least;
  if (most > least) {
    const bool growing = size_ >= durable_size_;
    const std::uint64_t response = choices.choose(Choices::Kind::length, most - least + 1);
    chosen = growing ? least + response : most - response;
  }

  loss.length = chosen != size_;
  used_ += chosen - size_;
  size_ = chosen;
  durable_size_ = chosen;
  size_changes_.clear();
}

void PageCache::undo_from(std::uint64_t version) {
  for (const std::uint32_t index : unsettled_) {
    Page& page = pages_[index];
    const auto first =
        std::ranges::find_if(page.undo, [&](const Undo& undo) { return undo.version >= version; });
    if (first == page.undo.end()) continue;
    page.content = version_of(page, static_cast<std::size_t>(first - page.undo.begin()));
    page.filled = page_bytes;
    page.undo.erase(first, page.undo.end());
    if (page.undo.empty()) page.dirty = false;
  }
}

// Chooses how many size changes the journal committed before the power loss, and makes their data
// durable. Overwrites are left to decide_page().
void PageCache::decide_journal(Choices& choices) {
  const std::vector<SizeChange> changes = std::exchange(size_changes_, {});
  const std::span<const SizeChange> committed(
      changes.data(), choices.choose(Choices::Kind::length, changes.size() + 1));

  // After a truncation the file uses new blocks. So if the truncation is lost, the old blocks are
  // unchanged.
  const std::uint64_t size = committed.empty() ? durable_size_ : committed.back().size;
  const auto shrinks = [&](const SizeChange& change) { return change.size < size; };
  const auto lost_truncation =
      std::find_if(changes.begin() + std::ssize(committed), changes.end(), shrinks);
  if (lost_truncation != changes.end()) undo_from(lost_truncation->version);
  if (committed.empty()) return;

  // The kernel writes back page by page, so the last append may end at the beginning of any of its
  // pages.
  const std::uint64_t size_before =
      committed.size() > 1 ? committed[committed.size() - 2].size : durable_size_;
  std::vector<std::uint64_t> ends{size};
  for (const std::uint32_t index : dirty_pages(committed.back().version)) {
    const std::vector<Undo>& undo = pages_[index].undo;
    const auto last = std::find_if(undo.rbegin(), undo.rend(), [&](const Undo& one) {
      return std::ranges::binary_search(committed, one.version, {}, &SizeChange::version);
    });
    if (last == undo.rend()) continue;

    const std::uint64_t begin = std::uint64_t{index} * page_bytes;
    if (last->version == committed.back().version && begin > size_before && begin < size)
      ends.insert(ends.end() - 1, begin);
    settle_page(index, last->version);
  }
  durable_size_ = ends.size() > 1 ? ends[choices.choose(Choices::Kind::length, ends.size())] : size;
}

PageCache::Loss PageCache::power_loss(Choices& choices, bool is_ordered) {
  if (is_ordered && !size_changes_.empty()) decide_journal(choices);

  Loss loss;
  std::sort(unsettled_.begin(), unsettled_.end());
  for (const std::uint32_t index : unsettled_) {
    pages_[index].listed = false;
    if (!pages_[index].undo.empty()) decide_page(pages_[index], choices, loss);
  }
  unsettled_.clear();
  decide_length(choices, loss);

  // When the file grows again, the bytes past the old end must read as zeros.
  const std::size_t pages = static_cast<std::size_t>((size_ + page_bytes - 1) / page_bytes);
  if (pages_.size() > pages) pages_.resize(pages);
  if (const std::size_t rest = size_ % page_bytes;
      rest != 0 && pages_.size() == pages && !pages_.back().content.empty()) {
    own(pages_.back());
    std::memset(pages_.back().content.writable().data() + rest, 0, page_bytes - rest);
    pages_.back().filled = static_cast<std::uint16_t>(rest);
  }

  if (any_unreadable_) {
    for (Page& page : pages_) page.cached = !page.unreadable;
  }
  return loss;
}

}  // namespace faultline::sim
