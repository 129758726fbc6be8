#include "cli/admin/admin_command.h"

#include <fmt/core.h>

#include <charconv>
#include <nlohmann/json.hpp>

#include "cli/admin/topic_batches.h"
#include "cli/common/print_line.h"
#include "cli/common/table.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using client::ClientError;
using nlohmann::ordered_json;

std::string word_for(const client::ClientResult<>& outcome, std::string_view well) {
  if (outcome) return std::string(well);
  if (outcome.error().code == protocol::ErrorCode::election_not_needed) return "not needed";
  return to_string(outcome.error());
}

bool is_failure(const client::ClientResult<>& outcome) {
  return !outcome && outcome.error().code != protocol::ErrorCode::election_not_needed;
}

/// Errors: the first one of a topic.
client::ClientResult<client::TopicsByName> describe_existing_topics(
    const Administration& cluster, const std::set<std::string>& names) {
  client::TopicsByName topics = TRY(describe_topics(cluster, names));
  for (const auto& [name, topic] : topics) {
    if (topic.error != protocol::ErrorCode::none) return ClientError(topic.error, name);
  }
  return topics;
}

}  // namespace

ExitCode administer(
    std::string_view command, const ClientOptions& options,
    const std::function<client::ClientResult<ExitCode>(const Administration&)>& body) {
  ClientSession session(command, options);
  return session.run([&](Env& env) {
    client::Admin admin(env, session.cluster());
    const client::ClientResult<ExitCode> done = body(
        {admin, [&] { return session.deadline(env); }, env.clock, env.secrets, session.cluster()});
    if (done) return *done;

    const ClientError& error = done.error();
    if (error.is_transport() && error.transport == Errc::invalid_argument)
      return session.usage(error.transport.detail);
    if (error.is_transport() && error.transport == Errc::unsupported)
      return session.fail("the broker does not support this: " + error.transport.detail);
    // Brokers have responded, so a timeout is no sign of missing TLS or of a missing login.
    const bool has_timed_out = error.is_transport() && error.transport == Errc::timed_out;
    if (has_timed_out && !admin.cluster().metadata().brokers.empty()) {
      static_cast<void>(session.fail(to_string(error)));
      return exit_code_of(error);
    }
    return session.fail(error);
  });
}

void note_if_incomplete(const client::ClientResult<>& completeness) {
  if (completeness) return;
  std::fflush(stdout);
  print_line(stderr, "this may be incomplete: {}", to_string(completeness.error()));
}

Result<std::int32_t> parse_number(std::string_view what, std::string_view text) {
  std::int32_t number = 0;
  const auto [stop, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || stop != text.data() + text.size() || number < 0) {
    return Error(Errc::invalid_argument, fmt::format("expected {}, got '{}'", what, text));
  }
  return number;
}

Result<TopicPartition> parse_partition(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon == 0 || colon == std::string_view::npos) {
    return Error(Errc::invalid_argument, fmt::format("expected TOPIC:PARTITION, got '{}'", text));
  }
  const std::int32_t index =
      TRY(parse_number("a partition's number after the colon", text.substr(colon + 1)));
  return TopicPartition{std::string(text.substr(0, colon)), index};
}

client::ClientResult<std::set<TopicPartition>> named_partitions(
    const Administration& cluster, const std::vector<std::string>& names) {
  std::set<TopicPartition> partitions;
  std::set<std::string> whole_topics;
  for (const std::string& name : names) {
    if (name.contains(':')) {
      partitions.insert(TRY(parse_partition(name)));
    } else {
      whole_topics.insert(name);
    }
  }

  for (const auto& [name, topic] : TRY(describe_existing_topics(cluster, whole_topics))) {
    for (const auto& [index, partition] : topic.partitions) partitions.insert({name, index});
  }
  return partitions;
}

client::ClientResult<std::set<TopicPartition>> existing_partitions(
    const Administration& cluster, const std::vector<std::string>& names) {
  std::set<TopicPartition> partitions = TRY(named_partitions(cluster, names));

  std::set<std::string> topic_names;
  for (const TopicPartition& partition : partitions) topic_names.insert(partition.topic);
  const client::TopicsByName topics = TRY(describe_existing_topics(cluster, topic_names));
  for (const TopicPartition& partition : partitions) {
    if (!topics.at(partition.topic).partitions.contains(partition.partition))
      return ClientError(protocol::ErrorCode::unknown_topic_or_partition, to_string(partition));
  }
  return partitions;
}

Result<std::vector<std::int32_t>> parse_brokers(std::string_view text) {
  std::vector<std::int32_t> brokers;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    brokers.push_back(
        TRY(parse_number("numbers of brokers, 1,2,3", text.substr(begin, end - begin))));
    begin = end + 1;
  }
  return brokers;
}

ExitCode print_outcomes(const client::PartitionOutcomes& outcomes, std::string_view well,
                        bool json) {
  Table table({"TOPIC", "PARTITION", "OUTCOME"});
  ordered_json list = ordered_json::array();
  bool failed = false;
  for (const auto& [partition, outcome] : outcomes) {
    failed = failed || is_failure(outcome);
    const std::string word = word_for(outcome, well);
    table.add({partition.topic, std::to_string(partition.partition), word});
    list.push_back({{"topic", partition.topic},
                    {"partition", partition.partition},
                    {"ok", !is_failure(outcome)},
                    {"outcome", word}});
  }

  if (json) fmt::print("{}\n", reports::json_text(list, 2));
  if (!json && !outcomes.empty()) table.print();
  return failed ? ExitCode::failed : ExitCode::ok;
}

}  // namespace faultline::cli
