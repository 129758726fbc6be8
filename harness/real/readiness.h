// Tells systemd that a server is ready, so that `systemctl start` returns when clients can connect.
// No library is needed, because the sd_notify(3) protocol is a single datagram to the socket in
// NOTIFY_SOCKET.
#pragma once

namespace faultline::harness {

/// Does nothing without NOTIFY_SOCKET. A failure is printed on stderr, and the server goes on.
void notify_ready();

}  // namespace faultline::harness
