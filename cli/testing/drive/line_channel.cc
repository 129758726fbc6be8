#include "cli/testing/drive/line_channel.h"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

namespace faultline::cli {

Result<std::string> LineChannel::read() {
  bool is_too_long = false;
  std::size_t end = unread_.find('\n');
  while (end == std::string::npos) {
    if (unread_.size() > line_bytes_max_) {
      is_too_long = true;
      unread_.clear();
    }
    const std::size_t searched = unread_.size();
    const Result<> received = receive();
    // The last line needs no line feed.
    if (!received && (received.error() != Errc::not_found || unread_.empty()))
      return received.error();
    if (!received) unread_ += '\n';
    end = unread_.find('\n', searched);
  }

  std::string line = unread_.substr(0, end);
  unread_.erase(0, end + 1);
  if (is_too_long || line.size() > line_bytes_max_)
    return Error(Errc::too_large, "a line may have " + std::to_string(line_bytes_max_) + " bytes");
  return line;
}

Result<> LineChannel::receive() {
  while (true) {
    std::array<pollfd, 2> polled{{{input_, POLLIN, 0}, {alarm_, POLLIN, 0}}};
    if (::poll(polled.data(), polled.size(), -1) < 0 && errno == EINTR) continue;
    if (polled[1].revents != 0) return Error(Errc::cancelled);

    std::array<char, 65'536> block;  // NOLINT(*-member-init): read() fills it
    const ssize_t count = ::read(input_, block.data(), block.size());
    if (count < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (count <= 0) return Error(Errc::not_found);
    unread_.append(block.data(), static_cast<std::size_t>(count));
    return {};
  }
}

Result<> LineChannel::write(std::string line) const {
  line += '\n';
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t count = ::write(output_, rest.data(), rest.size());
    if (count >= 0) {
      rest.remove_prefix(static_cast<std::size_t>(count));
    } else if (pollfd room{output_, POLLOUT, 0}; errno == EAGAIN) {
      ::poll(&room, 1, -1);
    } else if (errno != EINTR) {
      return Error(Errc::io_error, "the reader has gone");
    }
  }
  return {};
}

}  // namespace faultline::cli
