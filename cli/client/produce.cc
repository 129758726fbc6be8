#include "cli/client/produce.h"

#include <fmt/core.h>

#include <deque>

#include "broker/client/producer/producer.h"
#include "broker/client/producer/transactional_producer.h"
#include "cli/client/interruptible.h"
#include "cli/client/line_input.h"

namespace faultline::cli {
namespace {

using namespace client;

Result<protocol::Codec> parse_codec(std::string_view text) {
  for (const protocol::Codec codec :
       {protocol::Codec::none, protocol::Codec::gzip, protocol::Codec::snappy, protocol::Codec::lz4,
        protocol::Codec::zstd}) {
    if (text == protocol::to_string(codec)) return codec;
  }
  return Error(
      Errc::invalid_argument,
      "--compression: expected none, gzip, snappy, lz4 or zstd, got '" + std::string(text) + "'");
}

Result<std::int16_t> parse_acks(std::string_view text) {
  if (text == "all" || text == "-1") return std::int16_t{-1};
  if (text == "0") return std::int16_t{0};
  if (text == "1") return std::int16_t{1};
  return Error(Errc::invalid_argument,
               "--acks: expected 0, 1 or all, got '" + std::string(text) + "'");
}

Result<ProducerConfig> configure(const ProduceOptions& options, const ClusterConfig& cluster) {
  ProducerConfig config;
  config.cluster = cluster;
  config.cluster.connection.request_timeout = std::chrono::milliseconds(options.client.timeout_ms);
  config.compression = TRY(parse_codec(options.compression));
  config.acks = TRY(parse_acks(options.acks));
  config.linger = 5ms;
  config.batch_bytes = 64 * 1024;
  config.block_max = std::chrono::milliseconds(options.client.timeout_ms);
  config.delivery_timeout = config.linger + config.cluster.connection.request_timeout;
  TRY(config.validate());
  return config;
}

/// Sends the lines of stdin as records, and reports their outcomes. `AnyProducer` is a Producer or
/// a TransactionalProducer.
template <class AnyProducer>
class Production {
 public:
  Production(ClientSession& session, Env& env, const ProduceOptions& options, AnyProducer& producer)
      : session_(session), options_(options), lines_(env.clock), producer_(producer) {}

  ExitCode run() {
    for (;;) {
      if (lines_.is_dry()) report(false);
      Result<std::optional<std::string>> line = lines_.next();
      if (!line) return session_.fail(to_string(line.error()));
      if (!line->has_value()) break;

      ClientResult<Delivery> sent = producer_.send(record_of(**line));
      if (!sent) {
        report(true);
        static_cast<void>(
            session_.fail(fmt::format("line {}: {}", line_, to_string(sent.error()))));
        return exit_code_of(sent.error());
      }
      deliveries_.push_back(*std::move(sent));
      report(false);
    }

    const ClientResult<> flushed = producer_.flush(no_deadline);
    report(true);
    if (!flushed) return session_.fail(flushed.error());
    return code_;
  }

 private:
  ProducerRecord record_of(std::string_view line) {
    ++line_;
    ProducerRecord record;
    record.topic = options_.topic;
    record.partition = options_.partition;
    const std::size_t at =
        options_.key_separator.empty() ? std::string_view::npos : line.find(options_.key_separator);
    if (at != std::string_view::npos) {
      record.key = Slice::copy_of(line.substr(0, at));
      line = line.substr(at + options_.key_separator.size());
    }
    record.value = Slice::copy_of(line);
    return record;
  }

  /// Reports the outcomes of the oldest records, and stops at the first pending record. If `all` is
  /// set, waits for every record.
  void report(bool all) {
    while (!deliveries_.empty() && (all || deliveries_.front().done())) {
      const ClientResult<Acknowledgement> outcome = deliveries_.front().wait();
      deliveries_.pop_front();
      ++settled_;
      if (!outcome) {
        if (code_ != ExitCode::failed) code_ = exit_code_of(outcome.error());
        static_cast<void>(
            session_.fail(fmt::format("line {}: {}", settled_, to_string(outcome.error()))));
      } else if (options_.verbose) {
        fmt::print("{} {}{}\n", outcome->partition.partition, outcome->offset,
                   outcome->maybe_duplicated ? " (maybe twice)" : "");
      }
    }
    std::fflush(stdout);
  }

  ClientSession& session_;
  const ProduceOptions& options_;
  LineInput lines_;
  AnyProducer& producer_;
  std::deque<Delivery> deliveries_;
  std::int64_t line_ = 0;
  std::int64_t settled_ = 0;
  ExitCode code_ = ExitCode::ok;  // A refusal takes precedence over a missing response.
};

ExitCode produce_transaction(ClientSession& session, Env& env, const ProduceOptions& options,
                             const ProducerConfig& config) {
  const TransactionConfig transaction{
      *options.transactional_id, std::chrono::milliseconds(options.transaction_timeout_ms), {}};
  if (const Result<> valid = transaction.validate(config); !valid)
    return session.usage(valid.error().detail);

  TransactionalProducer producer(env, config, transaction);
  ClientResult<> begun = producer.init(session.deadline(env));
  if (begun) begun = producer.begin(session.deadline(env));
  if (!begun) return session.fail(begun.error());

  const ExitCode code = run_interruptibly(
      session, env, [&] { return Production(session, env, options, producer).run(); });

  const bool commits = code == ExitCode::ok && !options.abort;
  const ClientResult<> ended =
      commits ? producer.commit(session.deadline(env)) : producer.abort(session.deadline(env));
  if (!ended)
    return session.fail(fmt::format("cannot {} the transaction: {}", commits ? "commit" : "abort",
                                    to_string(ended.error())));
  return code == ExitCode::ok ? code : session.fail("the transaction was aborted");
}

}  // namespace

ExitCode produce(const ProduceOptions& options) {
  ClientSession session("produce", options.client);
  return session.run([&](Env& env) {
    const Result<ProducerConfig> config = configure(options, session.cluster());
    if (!config) return session.usage(config.error().detail);
    if (options.transactional_id.has_value())
      return produce_transaction(session, env, options, *config);
    Producer producer(env, *config);
    return Production(session, env, options, producer).run();
  });
}

}  // namespace faultline::cli
