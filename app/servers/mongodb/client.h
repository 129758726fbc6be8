// `faultline mongodb-client` runs the statements of `--writes` and `--setup` on MongoDB, because
// neither Debian nor conda-forge has its shell. A run starts it as a supervised process.
#pragma once

#include <string>

namespace faultline::harness {

/// `statement` is one of these:
///
///   [DATABASE.]COLLECTION [FILTER]   prints a header, and each document's _id and other members
///   {"create": "orders"}             runs that command on the URL's database
///   initiate SET HOST                makes a new server a replica set, and creates the URL's user
///
/// Returns: the exit status.
int run_mongodb_client(const std::string& url, const std::string& statement);

}  // namespace faultline::harness
