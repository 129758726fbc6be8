// OwnAddress finds out whether this process runs where its data directory expects it to.
//
// A voter compares its address in the log. It has evidence of an address if it listens at exactly
// that address, or if an inquiry that was sent there has reached it. A node without an address in
// the log compares its listeners with the file `address`, which holds those of its last start as a
// member. Both work for copies that were made at any time, with no help from the operator.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "quorum/node/config.h"
#include "quorum/raft/identity.h"

namespace faultline::quorum {

class OwnAddress {
 public:
  /// Reads the file. A file that is missing or damaged counts as not written yet. Suspends.
  /// Errors: cancelled.
  static Result<OwnAddress> open(Env& env, const NodeConfig& config);

  // `logged` is this node's address in its log. It is empty if the log has none.

  raft::Location location(const std::string& logged) const;
  /// Returns the value of raft::Process::address.
  std::string address(const std::string& logged) const;
  const std::string& listeners() const { return listeners_; }

  /// Returns the addresses to which this process should send an inquiry to itself. The address in
  /// the log is among them only if nothing shows that the directory has moved.
  std::vector<std::string> addresses_to_try(const std::string& logged) const;
  /// Records that an inquiry to `address` has reached this process.
  void reached_at(const std::string& address);
  /// Records that an inquiry to `address` has not reached this process.
  void missed_at(const std::string& address) { missed_at_ = address; }

  bool is_saved() const { return saved_ == listeners_; }
  /// Writes the file. Suspends. Errors: as the disk.
  Result<> save(Env& env, const NodeConfig& config);

 private:
  explicit OwnAddress(const NodeConfig& config);

  bool has_evidence_of(const std::string& address) const;
  bool may_be_at(const std::string& logged) const;

  // These members never change.
  std::string bound_;       // The address of the quorum port. It is empty if there is no such port.
  std::string configured_;  // This node's own entry in its settings, if it has one.
  std::string listeners_;

  std::optional<std::string> saved_;  // The listeners in the file.
  std::set<std::string> reached_at_;
  std::string missed_at_;
};

}  // namespace faultline::quorum
