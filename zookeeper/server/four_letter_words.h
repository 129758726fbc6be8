// The four-letter words. A client sends such a word instead of the length of its first frame. It
// receives a text, and the connection ends. Monitoring tools parse these texts, so their lines and
// keys match ZooKeeper's.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace faultline::zookeeper {

class Service;

/// `first` holds the first four bytes of a connection. Returns nullopt if they are not one of
/// ZooKeeper's four-letter words.
std::optional<std::string> respond_to_four_letter_word(std::int32_t first, const Service& service);

}  // namespace faultline::zookeeper
