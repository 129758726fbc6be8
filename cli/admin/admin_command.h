// What the administrative commands have in common: config, group, leaders, quorum, quota, reassign,
// topic, transaction.
#pragma once

#include <functional>
#include <set>
#include <string_view>

#include "broker/admin/administration.h"
#include "cli/client/client_session.h"

namespace faultline::cli {

using admin::Administration;

/// Runs `body` and turns its error into a message and an exit code: `usage` for invalid input,
/// otherwise `failed`.
ExitCode administer(
    std::string_view command, const ClientOptions& options,
    const std::function<client::ClientResult<ExitCode>(const Administration&)>& body);

/// Says on stderr that the output may lack something, unless `completeness` is a success.
void note_if_incomplete(const client::ClientResult<>& completeness);

/// Parses text such as "orders:3". Errors: invalid_argument.
Result<TopicPartition> parse_partition(std::string_view text);
/// Each name is TOPIC:PARTITION, or TOPIC for all of its partitions. Suspends.
client::ClientResult<std::set<TopicPartition>> named_partitions(
    const Administration& cluster, const std::vector<std::string>& names);
/// Like named_partitions(). Errors: UNKNOWN_TOPIC_OR_PARTITION unless all the partitions exist.
client::ClientResult<std::set<TopicPartition>> existing_partitions(
    const Administration& cluster, const std::vector<std::string>& names);
/// Parses a list of broker ids such as "1,2,3". Errors: invalid_argument.
Result<std::vector<std::int32_t>> parse_brokers(std::string_view text);
/// Errors: invalid_argument. `what` describes the expected value in the error message.
Result<std::int32_t> parse_number(std::string_view what, std::string_view text);

/// Prints the outcome for each partition as a table, or as an array if `json` is set. `well` is the
/// text for a partition that succeeded.
/// Returns: `failed` if anything failed. An election that was not needed does not count as a
/// failure.
ExitCode print_outcomes(const client::PartitionOutcomes& outcomes, std::string_view well,
                        bool json);

}  // namespace faultline::cli
