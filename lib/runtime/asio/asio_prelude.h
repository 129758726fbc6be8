// This header lets one executable contain two builds of Asio.
//
// Asio chooses between epoll and io_uring at compile time. Both builds use the same symbol names,
// so the linker would merge them, and one build's code would run on the other's data structures. To
// prevent this, reactor_uring.cc is compiled with `-Dasio=asio_uring`, which renames the namespace
// boost::asio. Our own classes are in the namespace FAULTLINE_REACTOR.
//
// Two functions with C linkage are renamed individually. A shared signal handler would send the
// io_uring build's signals to the epoll build's pipe.
//
// Only the asio_*.h headers include this file, and only reactor_epoll.cc and reactor_uring.cc
// include those headers.
#pragma once

#if defined(BOOST_ASIO_HAS_IO_URING)
#define FAULTLINE_REACTOR uring_reactor
#define boost_asio_signal_handler boost_asio_uring_signal_handler
#define boost_asio_detail_posix_thread_function boost_asio_uring_detail_posix_thread_function
// Newer versions of Boost use these names for the same two functions.
#define asio_signal_handler asio_uring_signal_handler
#define asio_detail_posix_thread_function asio_uring_detail_posix_thread_function
#include <liburing.h>

// Asio 1.81 does not set the user_data of its cancel and timeout-removal entries. It relies on
// liburing to clear the field, which liburing 2.2 stopped doing. Once the ring has wrapped, such an
// entry has the user_data of the socket that used the slot before. Asio then delivers the
// completion to that socket, which reads a false end of stream. So this function clears every
// entry.
inline io_uring_sqe* faultline_clean_sqe(io_uring* ring) {
  io_uring_sqe* entry = io_uring_get_sqe(ring);
  if (entry != nullptr) entry->user_data = 0;
  return entry;
}
#define io_uring_get_sqe faultline_clean_sqe
#else
#define FAULTLINE_REACTOR epoll_reactor
#endif

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>

#if defined(BOOST_ASIO_HAS_IO_URING)
#undef io_uring_get_sqe
#endif
