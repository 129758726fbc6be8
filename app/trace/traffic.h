// Traffic counts what one application has written to each queue, topic and table, what it has read,
// and what was refused. Only a baseline has it (protocols/traffic_counter.h).
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "base/time.h"

namespace faultline::harness {

struct ChannelName {
  std::string server{};  // The name of a server or a service. Empty for the brokers.
  std::string name{};    // Empty if the request names no channel, as a script does.

  /// Returns "orders", "redis:orders" or "payments".
  std::string text() const { return server + (server.empty() || name.empty() ? "" : ":") + name; }
  auto operator<=>(const ChannelName&) const = default;
};

/// How far an application has got as the consumer of a channel. The value only rises.
enum class Reception : std::uint8_t {
  none,
  listening,  // For notifications, to which libraries also subscribe for their own purposes.
  waiting,
  served,
};

/// Counts messages, the items of bulk requests, and otherwise requests.
struct ChannelTraffic {
  std::size_t written = 0;
  std::size_t refused = 0;
  std::size_t received = 0;
  std::size_t queries = 0;

  Reception reception = Reception::none;
  std::string subscription{};      // The queue or the pattern through which it was last received.
  bool has_messages = false;       // It is no table and no plain key.
  bool is_missing = false;         // The server has said that it does not exist.
  bool has_notifications = false;  // See Reception::listening.
  bool is_key = false;             // Unless it has messages, its name is data. See masked_key().
};

/// The attempts at one kind of write since the input began.
struct WriteAttempts {
  ChannelName channel{};
  std::string statement{};  // "INSERT invoices"
  std::size_t count = 0;
  std::size_t accepted = 0;
  std::size_t conflicts = 0;  // They were refused because what they create exists.
  std::string error{};        // The first one.
  Time first{};
  Time last{};
  std::set<std::size_t> inputs{};  // Those whose ids the attempts contain.
  std::set<std::string> words{};   // See id_like_words().
};

struct Traffic {
  bool is_counted = false;
  std::map<ChannelName, ChannelTraffic> channels;
  std::map<std::string, WriteAttempts> writes;  // The keys are only compared.

  /// Returns whether a server has accepted a write since the input began.
  bool has_written() const;
  std::size_t sum_of(std::size_t ChannelTraffic::* count) const;
};

/// Returns the words that may be the ids which a client has chosen, such as "order-7".
std::set<std::string> id_like_words(std::string_view text);

/// A key may contain a secret. Returns only its prefix, as in "session:*".
std::string masked_key(std::string key);

/// Returns the channel with a star for each word of its name that has a digit.
ChannelName family_of(ChannelName channel);

}  // namespace faultline::harness
