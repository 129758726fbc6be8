// Implements reads without a log entry (thesis 6.4). If a majority still responds to the leader
// after the read has arrived, the leader knows every earlier commit.
//
// The leader's commit index is only known to be up to date once an entry of its own term is
// committed (section 8 of the paper). Reads wait for that commit.
#include "quorum/raft/core.h"

namespace faultline::raft {

void Core::on(const ReadIndex& read) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) {
    effects_.reads.push_back({.id = read.id, .index = std::nullopt});
    return;
  }
  leader->reads.waiting.push_back(read.id);
  begin_read_round(*leader);
}

void Core::begin_read_round(Leader& leader) {
  PendingReads& reads = leader.reads;
  if (reads.waiting.empty() || !reads.in_round.empty() || commit_ < leader.first) return;
  reads.in_round.swap(reads.waiting);
  reads.index = commit_;
  ++leader.read_round;
  for (const Voter& voter : voters()) {
    if (voter.key != self_) send_to(voter.key, leader.peers.at(voter.key), Send::heartbeat);
  }
  finish_read_round(leader);
}

void Core::finish_read_round(Leader& leader) {
  if (leader.reads.in_round.empty()) return;
  std::size_t responded = 0;
  for (const Voter& voter : voters()) {
    const bool confirmed =
        voter.key == self_ || leader.peers.at(voter.key).read_round >= leader.read_round;
    responded += confirmed ? 1 : 0;
  }
  if (responded < voters().majority()) return;

  for (const std::uint64_t id : leader.reads.in_round)
    effects_.reads.push_back({.id = id, .index = leader.reads.index});
  leader.reads.in_round.clear();
  begin_read_round(leader);
}

void Core::refuse_reads(const PendingReads& reads) {
  for (const std::uint64_t id : reads.in_round)
    effects_.reads.push_back({.id = id, .index = std::nullopt});
  for (const std::uint64_t id : reads.waiting)
    effects_.reads.push_back({.id = id, .index = std::nullopt});
}

}  // namespace faultline::raft
