#include "broker/client/admin/admin_transactions.h"

#include "broker/client/admin/admin_coordinators.h"
#include "broker/client/coordinator.h"
#include "broker/protocol/messages/describe_transactions.h"
#include "broker/protocol/messages/init_producer_id.h"
#include "broker/protocol/messages/list_transactions.h"

namespace faultline::client {

ClientResult<std::map<std::string, TransactionSummary>> TransactionAdmin::list(
    Time deadline, const std::vector<std::int64_t>& producer_ids) {
  protocol::ListTransactionsRequest request;
  request.producer_id_filters = producer_ids;
  const auto responses =
      TRY(ask_all_coordinators(cluster_, "__transaction_state", request, deadline));

  std::map<std::string, TransactionSummary> transactions;
  for (const auto& [broker, response] : responses) {
    for (const auto& said : response.transaction_states) {
      transactions[said.transactional_id] = {said.producer_id, said.transaction_state, broker};
    }
  }
  return transactions;
}

ClientResult<TransactionDescription> TransactionAdmin::describe(const std::string& id,
                                                                Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::transaction, id);
  const protocol::DescribeTransactionsRequest request{.transactional_ids = {id}};
  const auto error_of = [](const auto& response) {
    return error_of_only(response.transaction_states);
  };
  const auto response = TRY(coordinator.ask(request, {.deadline = deadline}, error_of));

  const auto& said = response.transaction_states.front();
  const std::int32_t broker = TRY(coordinator.find(deadline));
  TransactionDescription transaction{{said.producer_id, said.transaction_state, broker},
                                     said.producer_epoch,
                                     said.transaction_timeout_ms,
                                     said.transaction_start_time_ms,
                                     {}};
  for (const auto& topic : said.topics) {
    for (const std::int32_t index : topic.partitions)
      transaction.partitions.insert({topic.topic, index});
  }
  return transaction;
}

ClientResult<> TransactionAdmin::fence(const std::string& id, std::int32_t timeout_ms,
                                       Time deadline) {
  Coordinator coordinator(cluster_, CoordinatorKind::transaction, id);
  const protocol::InitProducerIdRequest request{.transactional_id = id,
                                                .transaction_timeout_ms = timeout_ms};
  TRY(coordinator.ask(request, {.deadline = deadline}));
  return {};
}

}  // namespace faultline::client
