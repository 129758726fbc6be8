// The transactions of a ProducerClient. The history has one operation for the records of a
// transaction, and one for each commit of offsets in it. They all end with the transaction.
#include <utility>

#include "harness/systems/kafka/clients/producer_client.h"

namespace faultline::harness {

using checkers::Outcome;

void ProducerClient::Transaction::complete(WorkloadState& state) const {
  for (const auto& [commit, member] : commits)
    commit.complete(state, *member, got.outcome, got.error);
  if (operation)
    state.recorder.complete_txn(*operation, state.now(), got.outcome, got.offsets, {}, got.error);
}

Time ProducerClient::deadline() const {
  return after(env_.clock.now(), times_.delivery + times_.request);
}

std::string ProducerClient::note(const client::ClientResult<>& result) {
  if (result) return {};
  state_.check_coordinator_error(node_, result.error());
  return life_.last_error = to_string(result.error());
}

client::ClientResult<> ProducerClient::begin() {
  ENSURE(!open_);
  client::ClientResult<> begun;
  if (!transactions_->is_ready()) begun = transactions_->init(deadline());
  if (begun) begun = transactions_->begin(deadline());
  if (begun) open_ = Transaction{};
  note(begun);
  return begun;
}

checkers::OperationId ProducerClient::add_to_transaction(
    const std::vector<checkers::LogRecord>& records,
    const std::vector<checkers::RecordAttributes>& attributes) {
  if (open_->operation) {
    state_.recorder.add_to_txn(*open_->operation, records, attributes);
  } else {
    open_->operation = state_.recorder.invoke_txn(processes_[0], state_.now(), records, attributes);
  }
  end_with_process(Outcome::fail);
  return *open_->operation;
}

// If the process ends before it has asked for the commit, the transaction is certainly aborted.
void ProducerClient::end_with_process(Outcome outcome) {
  Transaction left = *open_;
  left.got.outcome = outcome;
  left.got.error = "its process has ended";
  if (outcome == Outcome::fail) left.got.offsets.clear();
  state_.processes.note_open_transaction(
      node_, [&state = state_, left = std::move(left)] { left.complete(state); });
}

// `identity` is a copy, because the member may rejoin or die during the call.
client::ClientResult<> ProducerClient::send_offsets(BegunCommit commit,
                                                    client::MemberIdentity identity,
                                                    MemberLife& member) {
  const client::Offsets offsets = commit.offsets;
  open_->commits.emplace_back(std::move(commit), &member);
  end_with_process(Outcome::fail);
  client::ClientResult<> sent = transactions_->send_offsets(identity, offsets, deadline());
  std::string error = note(sent);
  if (!sent && open_->got.outcome == Outcome::ok) {
    open_->got.outcome = Outcome::fail;
    open_->got.error = std::move(error);
  }
  return sent;
}

ProducerClient::Responses ProducerClient::commit() {
  Responses& got = open_->got;
  if (got.outcome != Outcome::ok) {
    Responses refused{.outcome = Outcome::fail, .error = got.error};
    std::ignore = abort();
    return refused;
  }

  if (open_->operation) state_.recorder.set_decided(*open_->operation);
  end_with_process(Outcome::indefinite);
  const client::ClientResult<> committed = transactions_->commit(deadline());
  got.outcome = history_outcome(committed);
  got.error = note(committed);
  const bool is_empty = !open_->operation && open_->commits.empty();
  if (got.outcome == Outcome::ok && !is_empty && !state_.stopping) ++life_.transactions;
  return end_transaction();
}

client::ClientResult<> ProducerClient::abort() {
  if (open_->operation) state_.recorder.set_decided(*open_->operation);
  client::ClientResult<> aborted = transactions_->abort(deadline());
  note(aborted);
  Responses& got = open_->got;
  if (got.outcome == Outcome::ok) got.error = "aborted on purpose";
  got.outcome = Outcome::fail;
  end_transaction();
  return aborted;
}

ProducerClient::Responses ProducerClient::end_transaction() {
  state_.processes.note_transaction_end(node_);
  open_->complete(state_);
  return std::exchange(open_, std::nullopt)->got;
}

}  // namespace faultline::harness
