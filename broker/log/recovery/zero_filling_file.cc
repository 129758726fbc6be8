#include "broker/log/recovery/zero_filling_file.h"

#include <algorithm>

namespace faultline {

Result<std::unique_ptr<ZeroFillingFile>> ZeroFillingFile::open(Disk& disk, const std::string& path,
                                                               Time deadline) {
  auto opened = std::make_unique<ZeroFillingFile>();
  Result<std::unique_ptr<File>> file = disk.open(path, OpenMode::read, deadline);
  if (!file && file.error() == Errc::not_found) return opened;
  opened->file_ = TRY(std::move(file));
  opened->bytes_ = TRY(opened->file_->size());
  return opened;
}

Result<Slice> ZeroFillingFile::read_at(std::uint64_t offset, std::size_t count, Time deadline) {
  constexpr std::size_t page_bytes = 4096;
  if (offset >= bytes_) return Slice();
  Result<Slice> all = file_->read_at(offset, count, deadline);
  if (all || all.error() != Errc::io_error) return all;

  // Retry page by page, and leave zeros for the unreadable pages.
  Buffer bytes(static_cast<std::size_t>(std::min<std::uint64_t>(count, bytes_ - offset)));
  std::fill_n(bytes.data(), bytes.size(), 0);
  for (std::size_t at = 0; at < bytes.size();) {
    const std::size_t wanted =
        std::min<std::size_t>(page_bytes - (offset + at) % page_bytes, bytes.size() - at);
    const Result<Slice> page = file_->read_at(offset + at, wanted, deadline);
    if (!page && page.error() != Errc::io_error) return page.error();
    if (page) std::ranges::copy(page->bytes(), bytes.data() + at);
    at += wanted;
    if (!page) filled_end_ = std::max(filled_end_, offset + at);
  }
  return std::move(bytes).freeze();
}

}  // namespace faultline
