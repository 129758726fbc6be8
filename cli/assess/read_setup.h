// Builds a Setup from the command line. It reads the running cluster first, then the files, then
// the options. A later value wins.
#pragma once

#include "cli/assess/assess.h"
#include "harness/systems/kafka/assess/input/setup_reader.h"

namespace faultline::cli {

/// Returns: `ok`, or the exit status after a message on stderr. The cluster gets only DescribeCluster, Metadata and
/// DescribeConfigs.
ExitCode read_setup(const AssessOptions& options, harness::assess::ReadSetup& read);

}  // namespace faultline::cli
