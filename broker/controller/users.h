// Converts changes to SCRAM user credentials (KIP-554) into metadata records.
#pragma once

#include <cstdint>
#include <string>

#include "base/bytes.h"
#include "broker/metadata/records.h"
#include "broker/protocol/outcome.h"

namespace faultline::controller {

struct CredentialChange {
  std::string user;
  std::int8_t mechanism = 0;  // A sasl::Mechanism, if the client sent a valid value.
  bool deletes = false;
  std::int32_t iterations = 0;
  Blob salt = {};
  /// This value is enough to log in, so the record stores only keys that are derived from it.
  Blob salted_password = {};
};

/// Errors: UNACCEPTABLE_CREDENTIAL, UNSUPPORTED_SASL_MECHANISM.
Outcome<metadata::ScramRecord> record_of(const CredentialChange& change);

}  // namespace faultline::controller
