// Tells systemd that a server is ready, so that `systemctl start` returns when clients can connect.
// The protocol of sd_notify(3) is one datagram to the socket that NOTIFY_SOCKET names, which needs
// no library.
#pragma once

namespace faultline::cli {

/// Does nothing without NOTIFY_SOCKET. A failure is printed on stderr, and the server goes on.
void notify_ready();

}  // namespace faultline::cli
