// Builds a Setup from the command line. It reads the running cluster first, then the files, then
// the options. A later value wins.
#pragma once

#include "cli/assess/assess.h"
#include "harness/systems/broker/assess/input/setup_reader.h"

namespace faultline::cli {

/// Returns `ok`, or prints a message on stderr and returns the exit status. Sends only
/// DescribeCluster, Metadata and DescribeConfigs requests to the cluster.
ExitCode read_setup(const AssessOptions& options, harness::assess::ReadSetup& read);

}  // namespace faultline::cli
