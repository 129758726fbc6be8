// This file builds the reactor for io_uring. CMakeLists.txt compiles only this file with the
// definitions that asio_prelude.h explains. Without liburing, it does not set them.
#ifdef BOOST_ASIO_HAS_IO_URING
#include <liburing.h>

#include <cstring>

#include "runtime/asio/asio_reactor.h"

namespace faultline {
namespace {

// The operations that Asio's sockets and timers use. Kernels have all of them since 5.6.
constexpr int operations[] = {IORING_OP_RECVMSG,  IORING_OP_SENDMSG, IORING_OP_ACCEPT,
                              IORING_OP_CONNECT,  IORING_OP_TIMEOUT, IORING_OP_ASYNC_CANCEL,
                              IORING_OP_POLL_ADD, IORING_OP_READ,    IORING_OP_WRITE};

/// Checks that io_uring is usable. Containers and hardened kernels often forbid it, and Asio would
/// then throw in the middle of its constructor.
Result<> probe() {
  io_uring ring{};
  if (const int failure = io_uring_queue_init(2, &ring, 0); failure < 0) {
    return Error(Errc::unsupported, std::string("io_uring: ") + std::strerror(-failure));
  }

  io_uring_probe* found = io_uring_get_probe_ring(&ring);
  bool complete = found != nullptr;
  for (const int operation : operations)
    complete = complete && io_uring_opcode_supported(found, operation) != 0;
  io_uring_free_probe(found);
  io_uring_queue_exit(&ring);

  if (!complete) return Error(Errc::unsupported, "io_uring: this kernel's lacks socket operations");
  return {};
}

}  // namespace

Result<std::unique_ptr<Reactor>> open_uring_reactor(FiberStackPool& stacks) {
  TRY(probe());
  try {
    return std::make_unique<uring_reactor::AsioReactor>("io_uring", stacks);
  } catch (const boost::system::system_error& error) {
    // The kernel may still refuse a full-size ring, because of the limits on locked memory or
    // descriptors.
    return Error(Errc::unsupported, error.what());
  }
}

}  // namespace faultline
#else
#include "runtime/asio/reactor.h"

namespace faultline {

Result<std::unique_ptr<Reactor>> open_uring_reactor(FiberStackPool&) {
  return Error(Errc::unsupported, "io_uring: this program was built without liburing");
}

}  // namespace faultline
#endif
