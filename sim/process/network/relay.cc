#include "sim/process/network/relay.h"

#include <cerrno>

namespace faultline::sim::process {
namespace {

constexpr std::size_t copied_bytes = 16 * 1024;

}  // namespace

void Relay::carry(RelayedSocket& socket, Stream& stream) {
  bool is_broken = false;
  const auto check = [&](const Result<>& copied) {
    if (!copied && copied.error() != Errc::cancelled && !std::exchange(is_broken, true)) {
      socket.error = ECONNRESET;
      ::shutdown(socket.far_end.number(), SHUT_RDWR);
    }
    notify();
  };

  {
    TaskGroup inwards(env_.tasks);
    inwards.spawn("inwards", [&] { check(copy_inwards(socket, stream)); });
    check(copy_outwards(socket, stream));
    (void)await(socket.far_end, 0);
  }
  socket.far_end = {};
  notify();
}

Result<> Relay::copy_inwards(RelayedSocket& socket, Stream& stream) {
  std::vector<std::uint8_t> buffer(copied_bytes);
  while (const std::size_t count = TRY(stream.read_some(buffer, no_deadline))) {
    for (Bytes rest(buffer.data(), count); !rest.empty();) {
      const ssize_t sent =
          ::send(socket.far_end.number(), rest.data(), rest.size(), without_waiting);
      if (sent < 0 && errno != EAGAIN) return {};  // The program reads no more.
      if (sent < 0) TRY(await(socket.far_end, POLLOUT));
      if (sent > 0) rest = rest.subspan(static_cast<std::size_t>(sent));
      notify();
    }
  }
  ::shutdown(socket.far_end.number(), SHUT_WR);
  return {};
}

Result<> Relay::copy_outwards(RelayedSocket& socket, Stream& stream) {
  std::vector<std::uint8_t> buffer(copied_bytes);
  for (;;) {
    TRY(await(socket.far_end, POLLIN));
    const ssize_t count =
        ::recv(socket.far_end.number(), buffer.data(), buffer.size(), without_waiting);
    if (count < 0 && errno == EAGAIN) continue;

    // An error means that the program has closed its socket with unread data. TCP sends a reset
    // then.
    const bool is_abortive_close =
        count == 0 && socket.resets_on_close && socket.far_end.is_ready(0);
    if (count < 0 || is_abortive_close) {
      stream.reset();
      return {};
    }
    if (count == 0) return stream.shutdown_write();

    notify();  // The program may wait for space.
    TRY(write_all(stream, Bytes(buffer.data(), static_cast<std::size_t>(count)), no_deadline));
  }
}

Result<> Relay::await(const Descriptor& file, short events) {
  if (file.is_ready(events)) return {};
  const auto wait = std::make_shared<FiberWait>();
  wait->file = {file.number(), events, 0};
  waits_.push_back(wait);
  Result<> woken = wait->ready.wait();
  std::erase(waits_, wait);
  return woken;
}

void Relay::add_waits(std::vector<pollfd>& files) const {
  for (const std::shared_ptr<FiberWait>& wait : waits_) files.push_back(wait->file);
}

void Relay::wake(std::span<const pollfd> files) {
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (files[i].revents != 0) waits_[i]->ready.set();
  }
  std::erase_if(waits_,
                [](const std::shared_ptr<FiberWait>& wait) { return wait->ready.is_set(); });
}

}  // namespace faultline::sim::process
