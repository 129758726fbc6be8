#include "runtime/small_files.h"

#include "runtime/sync.h"

namespace faultline {

Result<Slice> read_with_retries(Disk& disk, Clock& clock, std::string_view path, std::size_t limit,
                                Duration timeout) {
  constexpr int attempts = 8;
  constexpr Duration pause = 25ms;  // The pause grows by this much with each attempt.
  for (int attempt = 1;; ++attempt) {
    Result<Slice> bytes = read_whole(disk, path, limit, after(clock.now(), timeout));
    if (bytes || bytes.error() != Errc::io_error || attempt == attempts) return bytes;
    if (attempt > 1) TRY(sleep_until(after(clock.now(), attempt * pause)));
  }
}

bool content_is_lost(const Error& error) {
  return error == Errc::not_found || error == Errc::io_error || error == Errc::too_large ||
         error == Errc::corrupt || error == Errc::incomplete;
}

}  // namespace faultline
