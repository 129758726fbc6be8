// Sends one record with its length, as servers do on the port for peers.
#pragma once

#include "runtime/network.h"
#include "zookeeper/protocol/messages.h"

namespace faultline::zookeeper {

/// Suspends. Errors: as Stream.
template <class Record>
Result<> send_frame(Stream& stream, const Record& record, Time deadline) {
  codec::Encoder encoder;
  write_frame(encoder, record);
  return write_all(stream, std::move(encoder).finish(), deadline);
}

}  // namespace faultline::zookeeper
