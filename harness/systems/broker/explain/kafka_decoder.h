// The decoder for a cluster's connections: Kafka's requests and responses, the quorum's messages,
// and the handshake of members.
//
// A message is printed using its table of fields (codec/codec.h). Its partitions and its summary
// are then extracted from that text by field name. So a new API needs no change here.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "checkers/sentence.h"
#include "reports/capture/capture.h"

namespace faultline::harness {

/// Maps the text form of a topic id to the topic's name.
using TopicNames = std::map<std::string, std::string, std::less<>>;

/// With `names`, the text of a message also lists its records. `topics` and `names` must outlive
/// the decoder, and may grow while the decoder is in use.
reports::Decoder kafka_decoder(const TopicNames& topics, const checkers::Names* names);

}  // namespace faultline::harness
