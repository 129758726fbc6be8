// `faultline consume` as a member of a share group (KIP-932). It acknowledges a record only after
// it has printed it.
#pragma once

#include "broker/client/consumer/consumer.h"
#include "cli/client/consume.h"
#include "cli/client/record_printer.h"

namespace faultline::cli {

/// `from` applies to the partitions for which the group has no start offset. If it is the latest
/// offset, the group's share.auto.offset.reset decides. Suspends.
ExitCode consume_shared(ClientSession& session, Env& env, const ConsumeOptions& options,
                        client::Position from, const RecordPrinter& printer);

/// Prints the error that causes a retry, unless it is the same as the previous error.
void report_retry(ClientSession& session, const client::ClientError& error, std::string& told);

/// Reports an error that ends a consumer, unless it was interrupted.
ExitCode give_up_consuming(ClientSession& session, const client::ClientError& error);

}  // namespace faultline::cli
