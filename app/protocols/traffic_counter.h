// TrafficCounter adds what an application does at one server to its Traffic. Pure.
#pragma once

#include "app/protocols/wire_protocol.h"
#include "app/trace/trace.h"

namespace faultline::harness {

/// A write or a query, or one item of a bulk request.
struct CountedRequest {
  enum class Kind : std::uint8_t {
    message,
    write,
    query,
    function,  // A query that calls a function of the database, which may write.
  };

  Kind kind = Kind::write;
  std::string channel{};
  std::string statement{};  // Without its values: "UPDATE orders".
  std::string content{};
  std::string variant{};        // It tells apart the writes that have the same statement.
  bool is_preparation = false;  // Only its refusal counts.
  bool is_key = false;          // See ChannelTraffic.
};

/// Returns one entry for each item, or none if the request neither writes nor queries data.
std::vector<CountedRequest> counted_parts_of(const WireRequest& request, const ServerKind& server);

class TrafficCounter {
 public:
  /// Requires: the references outlive this object.
  TrafficCounter(Traffic& traffic, std::string server, const InputTrace& input, const InputIds& ids)
      : traffic_(traffic), server_(std::move(server)), input_(input), ids_(ids) {}

  /// Sets the time of the requests that are added from now on.
  void set_time(Time now) { now_ = now; }
  /// `error` is empty if the server has accepted the request.
  void add(const CountedRequest& request, std::string_view error, bool has_changed_data = true);
  void add_response(std::span<const CountedRequest> parts, const WireResponse& response);
  /// Takes back messages that were sent without a response. The last ones may be added only later.
  void refuse_sent(const std::string& name, std::size_t count, std::string_view error);

  void add_subscription(const std::string& name, Reception reception = Reception::waiting);
  /// `name` is the channel to which the messages were written.
  void add_received(const std::string& name, const std::string& subscription,
                    std::size_t count = 1);
  void add_missing(const std::string& name);

 private:
  ChannelName name_of_channel(const std::string& name) const;
  ChannelTraffic& channel(const std::string& name) {
    return traffic_.channels[name_of_channel(name)];
  }
  void add_attempt(const CountedRequest& request, std::string_view error);

  Traffic& traffic_;
  const std::string server_;
  const InputTrace& input_;
  const InputIds& ids_;
  Time now_{};

  /// The messages of this connection to one channel.
  struct Sent {
    std::size_t accepted = 0;
    std::size_t counted_attempts = 0;  // Those of them that are in `attempts`.
    WriteAttempts* attempts = nullptr;
    std::size_t refused_ahead = 0;
    std::string error{};
  };
  std::map<ChannelName, Sent> sent_;
};

}  // namespace faultline::harness
