#include "cli/admin/transaction.h"

#include <fmt/core.h>

#include "broker/client/admin/admin_transactions.h"
#include "broker/client/admin/visibility.h"
#include "cli/admin/admin_command.h"
#include "cli/admin/listing.h"

namespace faultline::cli {
namespace {

using namespace client;

class TransactionCommand {
 public:
  TransactionCommand(const Administration& cluster, const TransactionOptions& options)
      : cluster_(cluster), options_(options), transactions_(cluster.admin) {}

  ClientResult<ExitCode> run() {
    switch (options_.action) {
      case TransactionOptions::Action::list: return options_.hanging ? list_hanging() : list();
      case TransactionOptions::Action::describe: return describe();
      case TransactionOptions::Action::abort: return options_.hanging ? abort_hanging() : abort();
    }
    return ExitCode::internal;
  }

 private:
  Time deadline() const { return cluster_.deadline(); }

  ClientResult<ExitCode> list() {
    Listing listing({"transactional_id", "state", "producer_id", "coordinator"});
    for (const auto& [id, summary] : TRY(transactions_.list(deadline()))) {
      if (!options_.state.empty() && summary.state != options_.state) continue;
      listing.add({id, summary.state, summary.producer_id, summary.coordinator});
    }

    // An empty list would claim that there is no such transaction.
    const ClientResult<> completeness =
        check_transactions_visible(cluster_.admin.cluster(), deadline());
    if (!completeness && listing.rows().empty()) return completeness.error();
    listing.print(options_.json);
    note_if_incomplete(completeness);
    return ExitCode::ok;
  }

  ClientResult<ExitCode> describe() {
    const TransactionDescription transaction = TRY(transactions_.describe(options_.id, deadline()));
    const TransactionSummary& summary = transaction.summary;
    nlohmann::ordered_json open_ms;
    if (summary.is_open())
      open_ms = to_unix_ms(cluster_.clock.wall_now()) - transaction.start_time_ms;

    Listing head({"transactional_id", "state", "producer_id", "producer_epoch", "coordinator",
                  "timeout_ms", "open_ms"});
    head.add({options_.id, summary.state, summary.producer_id, transaction.producer_epoch,
              summary.coordinator, transaction.timeout_ms, open_ms});

    Listing partitions({"topic", "partition"});
    for (const TopicPartition& partition : transaction.partitions)
      partitions.add({partition.topic, partition.partition});
    head.print_with({{"partitions", partitions}}, options_.json);
    return ExitCode::ok;
  }

  ClientResult<ExitCode> abort() {
    if (options_.id.empty())
      return Error(Errc::invalid_argument,
                   "name a transactional id, or give --hanging and --topic");
    const TransactionDescription transaction = TRY(transactions_.describe(options_.id, deadline()));
    if (transaction.summary.state != "Ongoing") {
      return ClientError(protocol::ErrorCode::invalid_txn_state,
                         fmt::format("{} has nothing to abort: its state is {}", options_.id,
                                     transaction.summary.state));
    }

    TRY(transactions_.fence(options_.id, transaction.timeout_ms, deadline()));
    Listing done({"transactional_id", "outcome"});
    done.add({options_.id, "producer fenced, uncommitted records aborted"});
    done.print_with({}, options_.json);
    return ExitCode::ok;
  }

  ClientResult<std::vector<OpenTransaction>> find_hanging() {
    std::set<TopicPartition> partitions = TRY(existing_partitions(cluster_, options_.partitions));
    if (options_.partitions.empty()) {
      for (const auto& [name, topic] : TRY(list_all_topics(cluster_.admin.cluster(), deadline()))) {
        for (const auto& [index, partition] : topic.partitions) partitions.insert({name, index});
      }
    }
    return transactions_.hanging_in(partitions, deadline());
  }

  ClientResult<ExitCode> list_hanging() {
    Listing listing(
        {"topic", "partition", "start_offset", "producer_id", "producer_epoch", "last_timestamp"});
    for (const OpenTransaction& open : TRY(find_hanging())) {
      listing.add({open.partition.topic, open.partition.partition, open.start_offset,
                   open.producer_id, open.producer_epoch, open.last_timestamp_ms});
    }
    listing.print(options_.json);
    return ExitCode::ok;
  }

  ClientResult<ExitCode> abort_hanging() {
    Listing listing({"topic", "partition", "start_offset", "producer_id", "outcome"});
    ExitCode code = ExitCode::ok;
    const std::vector<OpenTransaction> hanging = TRY(find_hanging());
    const std::vector<bool> is_aborted = transactions_.try_abort_hanging(hanging, deadline());
    for (std::size_t i = 0; i < hanging.size(); ++i) {
      const OpenTransaction& open = hanging[i];
      const ClientResult<> aborted =
          is_aborted[i] ? ClientResult<>() : transactions_.abort_hanging(open, deadline());
      if (!aborted) code = ExitCode::failed;
      listing.add({open.partition.topic, open.partition.partition, open.start_offset,
                   open.producer_id, aborted ? "aborted" : to_string(aborted.error())});
    }
    listing.print(options_.json);
    return code;
  }

  const Administration& cluster_;
  const TransactionOptions& options_;
  TransactionAdmin transactions_;
};

}  // namespace

ExitCode transaction_command(const TransactionOptions& options) {
  return administer("transaction", options.client, [&](const Administration& cluster) {
    return TransactionCommand(cluster, options).run();
  });
}

}  // namespace faultline::cli
