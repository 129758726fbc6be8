#include "checkers/invariants/quorum_invariants.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.h"
#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

namespace {

// Returns text such as "term 3, digest 5f1c09aa".
std::string words_for(const EntrySnapshot& entry) {
  return fmt::format("term {}, digest {:x}", entry.term, entry.digest);
}

// If two logs have an entry with the same index and term, they must agree on that entry and on all
// earlier entries.
void match_logs(const QuorumSnapshot& a, const QuorumSnapshot& b, std::vector<Finding>& findings) {
  const std::int64_t low = std::max(a.first_index, b.first_index);
  bool same_from_here = false;
  for (std::int64_t index = std::min(a.last_index(), b.last_index()); index >= low; --index) {
    same_from_here = same_from_here || a.at(index).term == b.at(index).term;
    if (!same_from_here || a.at(index) == b.at(index)) continue;
    add(findings, anomaly::logs_do_not_match, {},
        "entry {} is different on {} ({}) than on {} ({}), though a later entry of both has the "
        "same term",
        index, part::Node{a.node}, words_for(a.at(index)), part::Node{b.node},
        words_for(b.at(index)));
    return;
  }
}

void compare_committed(const QuorumSnapshot& a, const QuorumSnapshot& b,
                       std::vector<Finding>& findings) {
  const std::int64_t end =
      std::min({a.commit_index, b.commit_index, a.last_index(), b.last_index()});
  for (std::int64_t index = std::max(a.first_index, b.first_index); index <= end; ++index) {
    if (a.at(index) == b.at(index)) continue;
    add(findings, anomaly::committed_differs, {},
        "entry {} is committed on {} ({}) and on {} ({}), and is not the same", index,
        part::Node{a.node}, words_for(a.at(index)), part::Node{b.node}, words_for(b.at(index)));
    return;
  }
}

/// Checks Raft's leader completeness: the leader has every entry that `other` considers committed,
/// unless `other` is in a later term.
void check_completeness(const QuorumSnapshot& leader, const QuorumSnapshot& other,
                        std::vector<Finding>& findings) {
  if (!leader.leader || other.term > leader.term) return;
  for (std::int64_t index = std::max(leader.first_index, other.first_index);
       index <= other.commit_index; ++index) {
    if (!other.has(index) || (leader.has(index) && leader.at(index) == other.at(index))) continue;
    add(findings, anomaly::leader_lacks_committed, {},
        "{}, leader of term {}, does not have entry {} of term {}, which is committed according to "
        "{}",
        part::Node{leader.node}, leader.term, index, other.at(index).term, part::Node{other.node});
    return;
  }
}

}  // namespace

std::vector<Finding> check_quorum(std::span<const QuorumSnapshot> nodes) {
  std::vector<Finding> findings;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    for (std::size_t j = 0; j < nodes.size(); ++j) {
      if (i == j) continue;
      check_completeness(nodes[i], nodes[j], findings);
      if (i > j) continue;
      match_logs(nodes[i], nodes[j], findings);
      compare_committed(nodes[i], nodes[j], findings);
    }
  }
  return findings;
}

std::vector<Finding> check_quorum_progress(const QuorumSnapshot& before,
                                           const QuorumSnapshot& after) {
  ENSURE(before.node == after.node);
  std::vector<Finding> findings;
  if (after.term < before.term) {
    add(findings, anomaly::term_went_back, {}, "the term of {} went from {} to {}",
        part::Node{after.node}, before.term, after.term);
  }
  if (after.incarnation == before.incarnation && after.commit_index < before.commit_index) {
    add(findings, anomaly::commit_index_went_back, {}, "the commit index of {} went from {} to {}",
        part::Node{after.node}, before.commit_index, after.commit_index);
  }

  const std::int64_t end = std::min(before.commit_index, before.last_index());
  for (std::int64_t index = std::max(before.first_index, after.first_index); index <= end;
       ++index) {
    if (after.has(index) && after.at(index) == before.at(index)) continue;
    add(findings, anomaly::committed_changed, {}, "entry {} of {}, of term {} and committed, is {}",
        index, part::Node{after.node}, before.at(index).term,
        after.has(index) ? "another one now" : "gone");
    break;
  }
  return findings;
}

std::vector<Finding> ElectionWatch::observe(const QuorumSnapshot& node) {
  std::vector<Finding> findings;
  if (!node.leader) return findings;
  const auto [entry, first] = leaders_.try_emplace(node.term, node.node);
  if (entry->second != node.node) {
    add(findings, anomaly::two_leaders_in_term, {}, "{} and {} both led in term {}",
        part::Node{entry->second}, part::Node{node.node}, node.term);
  }
  return findings;
}

}  // namespace faultline::checkers
