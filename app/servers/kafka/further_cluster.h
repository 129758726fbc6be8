// Runs a further Kafka cluster (server.toml), and reads the connections to it. It is a server like
// a database. The brokers of the test have request_proxy.h instead.
#pragma once

#include "app/model/server_kind.h"

namespace faultline::harness {

/// Returns `kind` with the server, the wire reader and the requests of such a cluster.
ServerKind with_further_clusters(ServerKind kind);

}  // namespace faultline::harness
