// The decoder for a cluster's connections: Kafka's requests and responses, the quorum's messages, and the handshake of members.
//
// A message is printed by its table of fields (codec/codec.h), and its partitions and gist are read from that text by the names
// of the fields. So a new API needs no line here.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "reports/capture/capture.h"

namespace faultline::harness {

/// The names of topics, by their ids as text.
using TopicNames = std::map<std::string, std::string, std::less<>>;

/// `topics` outlives the decoder, and may grow meanwhile.
reports::Decoder kafka_decoder(const TopicNames& topics);

}  // namespace faultline::harness
