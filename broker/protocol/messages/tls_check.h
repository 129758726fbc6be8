// The tagged fields by which `faultline health` has the nodes check their TLS (a Faultline
// extension). A client asks a broker in DescribeLogDirs. Nodes ask each other in ApiVersions,
// because every listener of every release serves that request.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct TlsCheckRequest {
  std::int32_t timeout_ms = 0;  // The value 0 asks for no check.
  /// If true, the broker also collects the reports of the voters that serve no clients.
  bool includes_controllers = false;

  bool operator==(const TlsCheckRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("timeout_ms", &Self::timeout_ms),
                      field("includes_controllers", &Self::includes_controllers));
  }
};

/// A certificate that a node shows as a server. The receiver says whether it would accept it.
struct TlsOffer {
  std::string listener;
  std::string host;   // The name to check. It may be empty.
  std::string chain;  // PEM. An empty chain offers nothing.

  bool operator==(const TlsOffer&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("listener", &Self::listener), field("host", &Self::host),
                      field("chain", &Self::chain));
  }
};

struct TlsFinding {
  enum class Kind : std::int8_t {
    not_checked = 0,
    different_store = 1,     // The next start loads other stores or settings, and they work.
    unusable_store = 2,      // The next start fails, or loads a certificate that peers refuse.
    refused_now = 3,         // The node and `peer_id` refuse each other on a new connection.
    refused_after_start = 4  // They will do so after the node's next start.
  };

  std::int8_t kind = 0;  // A value of Kind.
  std::int32_t node_id = 0;
  std::int32_t peer_id = -1;  // The value is -1 if no other node is involved.
  std::string listener;
  std::string files;  // The node's stores, for an operator to read.
  std::string why;

  bool operator==(const TlsFinding&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("kind", &Self::kind), field("node_id", &Self::node_id),
                      field("peer_id", &Self::peer_id), field("listener", &Self::listener),
                      field("files", &Self::files), field("why", &Self::why));
  }
};

struct TlsReport {
  /// The nodes that have TLS and have run the check.
  std::vector<std::int32_t> nodes;
  std::vector<TlsFinding> findings;

  bool operator==(const TlsReport&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("nodes", &Self::nodes), field("findings", &Self::findings));
  }
};

}  // namespace faultline::protocol
