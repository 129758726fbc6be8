#include "sim/process/files/file_copy.h"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <functional>
#include <vector>

namespace faultline::sim::process {
namespace {

constexpr std::size_t compared_page_bytes = CachedFile::page_bytes;
constexpr std::size_t compared_bytes_max = 64
                                           << 10;  // The number of bytes that are read at a time.

/// The part of one page from its first differing byte to its last.
struct PageDifference {
  std::uint64_t offset = 0;
  Bytes in_copy;
  Bytes in_cache;
};
using OnPageDifference = std::function<void(const PageDifference&)>;

std::uint64_t seek_extent(const Descriptor& copy, std::uint64_t offset, int whence) {
  const off_t found = ::lseek(copy.number(), static_cast<off_t>(offset), whence);
  return found < 0 ? UINT64_MAX : static_cast<std::uint64_t>(found);
}

void compare_page(const CachedFile& cached, std::uint64_t offset, Bytes in_copy,
                  const OnPageDifference& on_difference) {
  const std::size_t size = in_copy.size();
  const bool is_readable = cached.readable_bytes(offset, 1) == 1;
  const Slice content = is_readable ? cached.content(offset, size) : Slice();
  if (content.size() == size && std::memcmp(content.data(), in_copy.data(), size) == 0) return;

  std::array<std::uint8_t, compared_page_bytes> padded{};
  std::ranges::copy(content.bytes(), padded.begin());
  if (std::memcmp(padded.data(), in_copy.data(), size) == 0) return;

  // Only a store of the whole page replaces an unreadable one.
  std::size_t begin = 0;
  std::size_t end = size;
  while (is_readable && padded[begin] == in_copy[begin]) ++begin;
  while (is_readable && padded[end - 1] == in_copy[end - 1]) --end;
  on_difference({offset + begin, in_copy.subspan(begin, end - begin),
                 Bytes(padded).subspan(begin, end - begin)});
}

// Which pages of the copy are holes depends on the real machine, but the differences do not.
void compare_pages(const Descriptor& copy, const CachedFile& cached, std::uint64_t begin,
                   std::uint64_t end, const OnPageDifference& on_difference) {
  const auto page_start = [](std::uint64_t at) { return at - at % compared_page_bytes; };
  std::vector<std::uint8_t> buffer;
  for (std::uint64_t at = page_start(begin); at < end;) {
    // The search for a hole may cross the whole file, which costs more than one read.
    std::uint64_t hole = end;
    if (end - at > compared_bytes_max) {
      const std::uint64_t data = seek_extent(copy, at, SEEK_DATA);
      at = page_start(std::min(data, cached.next_content(at)));
      if (at >= end) return;
      hole = at == page_start(data) ? seek_extent(copy, data, SEEK_HOLE) : at;
    }

    do {
      const std::uint64_t wanted = std::clamp<std::uint64_t>(hole - at, 1, compared_bytes_max);
      buffer.resize(std::min(page_start(wanted + compared_page_bytes - 1), end - at));
      const ssize_t count =
          ::pread(copy.number(), buffer.data(), buffer.size(), static_cast<off_t>(at));
      if (count <= 0) return;

      for (Bytes rest(buffer.data(), static_cast<std::size_t>(count)); !rest.empty();) {
        const Bytes page = rest.first(std::min(rest.size(), compared_page_bytes));
        compare_page(cached, at, page, on_difference);
        rest = rest.subspan(page.size());
        at += compared_page_bytes;
      }
    } while (at < std::min(hole, end));
  }
}

}  // namespace

Descriptor reopen(const Descriptor& file, int access) {
  const std::string link = file.link();
  const auto open = [&] {
    // The time of access would come from the real clock, but only the owner may leave it alone.
    const int number = ::open(link.c_str(), access | O_CLOEXEC | O_NOATIME);
    return Descriptor(number < 0 && errno == EPERM ? ::open(link.c_str(), access | O_CLOEXEC)
                                                   : number);
  };
  Descriptor opened = open();
  if (opened || errno != EACCES) return opened;

  const mode_t mode = file.status().st_mode;
  ::chmod(link.c_str(), mode | S_IRUSR | S_IWUSR);
  opened = open();
  ::chmod(link.c_str(), mode);
  return opened;
}

ByteRanges store_differences(const Descriptor& copy, CachedFile& cached, std::uint64_t begin,
                             std::uint64_t end, Duration age, const ByteRanges& damaged) {
  ByteRanges stored;
  compare_pages(copy, cached, begin, end, [&](const PageDifference& difference) {
    const std::uint64_t first = difference.offset;
    stored.add(first, first + difference.in_copy.size());
    for (const auto& [from, to] : damaged) {
      if (from < first || to > first + difference.in_cache.size()) continue;
      const auto part = [&](Bytes bytes) { return bytes.subspan(from - first, to - from); };
      if (std::ranges::equal(part(difference.in_cache), part(difference.in_copy)))
        stored.remove(from, to);
    }
    cached.store(first, difference.in_copy, age);
  });
  return stored;
}

// The file grows by its stores, as it does by appends.
ByteRanges store_whole(const Descriptor& copy, CachedFile& cached, Duration age) {
  const auto size = static_cast<std::uint64_t>(copy.status().st_size);
  if (size < cached.size()) cached.resize(size, age);
  ByteRanges stored = store_differences(copy, cached, 0, size, age);
  cached.resize(size, age);
  return stored;
}

Result<ByteRanges> load_whole(const Descriptor& copy, const CachedFile& cached) {
  if (::ftruncate(copy.number(), static_cast<off_t>(cached.size())) != 0)
    return Error(Errc::io_error, "a program's file cannot be written");

  ByteRanges loaded;
  bool fits = true;
  compare_pages(copy, cached, 0, cached.size(), [&](const PageDifference& difference) {
    const Bytes bytes = difference.in_cache;
    if (::pwrite(copy.number(), bytes.data(), bytes.size(),
                 static_cast<off_t>(difference.offset)) != std::ssize(bytes))
      fits = false;
    loaded.add(difference.offset, difference.offset + bytes.size());
  });
  if (!fits) return Error(Errc::io_error, "the program's files do not fit into memory");
  return loaded;
}

}  // namespace faultline::sim::process
