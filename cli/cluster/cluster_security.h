// The files and settings of `cluster up --secure`: TLS on every port, SCRAM for clients, ACLs, and
// one administrator.
//
//   DIR/ca.pem, DIR/ca.key      the authority, which signs the certificate of each node
//   DIR/client.properties       the administrator's login, for --command-config and `kcat -F`
//   DIR/java.properties         the same under the names of Kafka's Java client
//   DIR/node-N/keystore.pem     the key and the certificate of node N
#pragma once

#include <string>

#include "base/result.h"
#include "base/secret.h"

namespace faultline::cli {

/// Creates the certificate authority and the administrator's client files. Errors: io_error.
Result<> create_cluster_security(const std::string& directory, const std::string& bootstrap);

/// Makes the node's key store, unless it has one. Errors: io_error; invalid_argument (the
/// authority's files).
Result<> issue_node_certificate(const std::string& directory, const std::string& node_directory,
                                const std::string& name);

/// Returns the security settings for a node's server.properties.
std::string security_properties(const std::string& directory, const std::string& node_directory);

/// Returns the administrator in the form that `format --add-scram` takes. Errors: those of reading
/// the file.
Result<Secret> administrator_of(const std::string& directory);

/// The path of client.properties; empty if the cluster has none.
std::string client_file_of(const std::string& directory);

}  // namespace faultline::cli
