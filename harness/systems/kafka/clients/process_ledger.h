// What is known about the processes of a history beside their operations: which guarantees each
// has asked for, and which transaction it would leave open if it ended now.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace faultline::harness {

class ProcessLedger {
 public:
  void note_idempotent(std::int32_t process) { idempotent_.push_back(process); }
  /// Notes a process that sends without idempotence.
  void note_unfenced(std::int32_t process) { unfenced_.push_back(process); }
  void note_read_uncommitted(std::int32_t process) { read_uncommitted_.push_back(process); }
  const std::vector<std::int32_t>& idempotent() const { return idempotent_; }
  const std::vector<std::int32_t>& unfenced() const { return unfenced_; }
  const std::vector<std::int32_t>& read_uncommitted() const { return read_uncommitted_; }

  /// `close` completes the operations of the node's open transaction, if its process ends first.
  void note_open_transaction(const std::string& node, std::function<void()> close) {
    open_transactions_[node] = std::move(close);
  }
  void note_transaction_end(const std::string& node) { open_transactions_.erase(node); }
  /// Closes what an earlier process of the node has left open.
  void close_transaction(const std::string& node) {
    if (const auto open = open_transactions_.extract(node)) open.mapped()();
  }
  void close_all_transactions() {
    for (const auto& [node, close] : std::exchange(open_transactions_, {})) close();
  }

 private:
  std::vector<std::int32_t> idempotent_;
  std::vector<std::int32_t> unfenced_;
  std::vector<std::int32_t> read_uncommitted_;
  std::map<std::string, std::function<void()>> open_transactions_;
};

}  // namespace faultline::harness
