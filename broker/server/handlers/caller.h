// Caller: what the broker knows of the peer of one connection. All requests of the connection share it.
#pragma once

#include <string>

#include "broker/server/handlers/long_polls.h"

namespace faultline {

struct Caller {
  /// Whether the peer may speak as a node of this cluster. Decided before its first request.
  bool member = false;
  /// Set with the answer that refuses a request for members. The connection ends after it: a member proves itself on a new one.
  bool dismissed = false;
  LongPolls polls;
  /// The name of the listener that the peer came through. It learns the addresses that brokers have under this name.
  std::string listener;
};

}  // namespace faultline
