#include "cli/client/consume.h"

#include <fmt/core.h>

#include <charconv>
#include <cstdio>
#include <optional>
#include <utility>

#include "cli/client/consume_shared.h"
#include "cli/client/interruptible.h"
#include "cli/client/record_printer.h"
#include "cli/client/record_source.h"

namespace faultline::cli {
namespace {

using namespace client;

std::optional<std::int64_t> parse_number(std::string_view text) {
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size() || value < 0) return std::nullopt;
  return value;
}

Result<Position> parse_position(std::string_view text) {
  constexpr std::string_view time_prefix = "time:";
  if (text == "earliest") return Position::earliest();
  if (text == "latest") return Position::latest();
  if (const auto offset = parse_number(text)) return Position::offset(*offset);
  if (text.starts_with(time_prefix)) {
    if (const auto time = parse_number(text.substr(time_prefix.size())))
      return Position::time(*time);
  }
  return Error(Errc::invalid_argument,
               "--from: expected earliest, latest, an offset or time:MILLISECONDS, got '" +
                   std::string(text) + "'");
}

/// Prints at most `left` records. A negative value means no limit.
ExitCode print_records(ClientSession& session, RecordSource& source, const RecordPrinter& printer,
                       std::int64_t left) {
  if (const ClientResult<> begun = source.begin(); !begun)
    return give_up_consuming(session, begun.error());

  std::string told;
  while (left != 0 && !source.at_end()) {
    const ClientResult<Polled> polled =
        source.poll(left < 0 ? 500 : static_cast<std::size_t>(std::min<std::int64_t>(left, 500)));
    if (!polled) return give_up_consuming(session, polled.error());

    for (const ConsumerRecord& record : polled->records) printer.print(record);
    if (left > 0) left -= std::ssize(polled->records);
    std::fflush(stdout);
    if (std::ferror(stdout) != 0) {
      source.take_back();
      return session.fail("cannot write to stdout");
    }

    if (!polled->errors.empty()) {
      const PartitionError& failed = polled->errors.front();
      if (failed.error.code != protocol::ErrorCode::corrupt_message)
        return session.fail(failed.error);
      return session.fail(fmt::format("{}, at offset {}; the broker's log says what is damaged",
                                      to_string(failed.error), failed.position));
    }
    if (polled->retrying.has_value()) report_retry(session, *polled->retrying, told);
  }
  return ExitCode::ok;
}

Result<Isolation> parse_isolation(const std::string& text) {
  if (text == "read_committed") return Isolation::read_committed;
  if (text == "read_uncommitted") return Isolation::read_uncommitted;
  return Error(
      Errc::invalid_argument,
      "--isolation-level: expected read_committed or read_uncommitted, got '" + text + "'");
}

Result<GroupProtocol> parse_group_protocol(const std::string& text) {
  if (text == "classic") return GroupProtocol::classic;
  if (text == "cooperative") return GroupProtocol::cooperative;
  if (text == "consumer") return GroupProtocol::consumer;
  return Error(
      Errc::invalid_argument,
      "--group-protocol: expected classic, cooperative, consumer or share, got '" + text + "'");
}

Result<RecordSource::Config> configure_source(const ConsumeOptions& options,
                                              const ClusterConfig& cluster) {
  RecordSource::Config config;
  config.from = TRY(parse_position(options.from));
  config.consumer.cluster = cluster;
  config.consumer.cluster.auto_create_topics_allowed = false;
  config.consumer.isolation = TRY(parse_isolation(options.isolation_level));
  config.consumer.offset_reset =
      config.from.kind == Position::Kind::earliest ? OffsetReset::earliest : OffsetReset::none;
  if (options.group_protocol == "share") return config;
  if (!options.acknowledge.empty())
    return Error(Errc::invalid_argument, "--acknowledge requires --group-protocol share");
  if (!options.group.has_value()) return config;

  GroupConfig& group = config.group.emplace();
  group.group_id = *options.group;
  group.instance_id = options.instance_id;
  group.protocol = TRY(parse_group_protocol(options.group_protocol));
  group.topics = {options.topic};
  TRY(group.validate());
  return config;
}

}  // namespace

ExitCode consume(const ConsumeOptions& options) {
  ClientSession session("consume", options.client);
  return session.run([&](Env& env) {
    const Result<RecordSource::Config> config = configure_source(options, session.cluster());
    if (!config) return session.usage(config.error().detail);
    const Result<RecordPrinter> printer = RecordPrinter::of(options.format);
    if (!printer) return session.usage(printer.error().detail);
    if (options.group_protocol == "share")
      return consume_shared(session, env, options, config->from, *printer);

    RecordSource source(session, env, options, *config);
    // An interrupt ends the command as the end of the input would.
    const ExitCode code = run_interruptibly(
        session, env, [&] { return print_records(session, source, *printer, options.count); });
    const ClientResult<> finished = source.finish();
    return finished ? code : session.fail(finished.error());
  });
}

}  // namespace faultline::cli
