// Converts errno values to `Error`. Files and sockets have separate functions, because EINVAL means
// different things for a path and for a peer.
#pragma once

#include <string_view>

#include "base/result.h"

namespace faultline {

/// `number` is the errno of a call on the file or directory `path`.
Error file_error(int number, std::string_view call, std::string_view path);

/// `number` is an errno of a call on a socket that is connected.
Error stream_error(int number);

/// `number` is the errno of socket(), bind(), listen(), accept() or connect() on `endpoint`.
Error endpoint_error(int number, std::string_view call, std::string_view endpoint);

}  // namespace faultline
