// Reads and writes the [[accept]] tables of faultline.toml (docs/guides/applications/ci.md).
#pragma once

#include <span>

#include "app/model/failure_id.h"
#include "harness/scenario/document.h"

namespace faultline::harness {

/// `tables` is the value of the key `accept`, and `file` is for their places.
std::vector<AcceptedFailure> read_accept_tables(const Node& tables, const std::string& file,
                                                std::vector<Problem>& problems);

/// Returns the tables that accept these failures. `test` is empty in a file without [test.NAME].
std::string accept_tables_for(std::span<const FailureId> ids, const std::string& test);

}  // namespace faultline::harness
