// An incarnation has 96 random bits. It lies in the 16 bytes in which logs from before 0.1.0 have
// the leader's directory id, so an entry has the same format in both. A lineage covers the last
// 1,000 terms, and snapshots keep it.
#include "quorum/raft/history.h"

#include <algorithm>
#include <variant>

#include "base/random.h"

namespace faultline::raft {
namespace {

// Entry 1 names the first voters, and the first leader appends entry 2.
constexpr Index founding_index(2);

/// The first entry has no leader, so a digest of its voters is used as its author. This
/// distinguishes nodes that were formatted with different voters.
Incarnation digest_of(const VoterSet& voters) {
  std::uint64_t digest = 0;
  for (const Voter& voter : voters) digest = hash_text(to_string(voter.key), digest);
  return {.high = 1, .low = digest};
}

Incarnation author_of(const Entry& entry) {
  if (const auto* elected = std::get_if<NewLeader>(&entry.body)) return elected->incarnation;
  const auto* changed = std::get_if<VotersChanged>(&entry.body);
  return changed != nullptr && entry.at.term == Term() ? digest_of(changed->voters) : Incarnation();
}

/// Returns nothing if the entry is older than the terms that the lineage keeps.
std::optional<Term> term_of_entry(const Lineage& lineage, Index index) {
  const auto next = std::ranges::upper_bound(lineage.terms, index, {},
                                             [](const TermStart& start) { return start.at.index; });
  if (next == lineage.terms.begin()) return std::nullopt;
  return std::prev(next)->at.term;
}

/// Returns whether the lineages disagree about the leader of a term. Only their latest common term
/// is compared: if it matches, the logs are identical before it.
bool has_two_leaders(const Lineage& one, const Lineage& other) {
  auto mine = one.terms.rbegin();
  auto theirs = other.terms.rbegin();
  while (mine != one.terms.rend() && theirs != other.terms.rend()) {
    if (mine->at.term > theirs->at.term) {
      ++mine;
    } else if (mine->at.term < theirs->at.term) {
      ++theirs;
    } else {
      return mine->leader.known() && theirs->leader.known() && *mine != *theirs;
    }
  }
  return false;
}

/// Returns the index up to which `log` must agree with the commits of `committer`. Normally this is
/// the commit index of `log`. The whole log must agree if its last leader was elected after the
/// committer's commit (leader completeness, section 5.4.3 of the paper).
Index must_agree_up_to(const History& log, const History& committer) {
  const std::vector<TermStart>& terms = log.lineage->terms;
  const bool is_from_later_leader = !terms.empty() && terms.back().at.term >= committer.commit_term;
  return std::min(committer.commit, is_from_later_leader ? log.last : log.commit);
}

bool differ_at(const Lineage& one, const Lineage& other, Index index) {
  const std::optional<Term> mine = term_of_entry(one, index);
  const std::optional<Term> theirs = term_of_entry(other, index);
  if (mine && theirs) return *mine != *theirs;

  // Terms never decrease along a log, so a forgotten entry's term is at most the oldest term that
  // is kept.
  if (mine && !other.terms.empty()) return *mine > other.terms.front().at.term;
  if (theirs && !one.terms.empty()) return *theirs > one.terms.front().at.term;
  return false;
}

}  // namespace

Lineage lineage_of(const SnapshotMeta& snapshot) {
  const bool predates_lineages = snapshot.lineage.terms.empty() && snapshot.last.index > Index();
  return predates_lineages ? Lineage{.founder = {}, .terms = {{snapshot.last, {}}}}
                           : snapshot.lineage;
}

bool begins_term(const Lineage& lineage, const Entry& entry) {
  return lineage.terms.empty() || lineage.terms.back().at.term != entry.at.term;
}

void add_term(Lineage& lineage, const Entry& entry, Index commit) {
  const Incarnation leader = author_of(entry);
  if (entry.at.index == founding_index && leader.is_random()) lineage.founder = leader;
  lineage.terms.push_back({entry.at, leader});

  while (lineage.terms.size() > lineage_terms_max && lineage.terms[1].at.index <= commit)
    lineage.terms.erase(lineage.terms.begin());
}

Lineage lineage_up_to(Lineage lineage, const Position& last) {
  std::erase_if(lineage.terms, [&](const TermStart& start) { return start.at.index > last.index; });
  if (last.index < founding_index) lineage.founder = {};
  if (lineage.terms.empty() && last.index > Index()) lineage.terms.push_back({last, {}});
  return lineage;
}

EntryId identify(const Lineage& lineage, const Position& at) {
  const auto start =
      std::ranges::find(lineage.terms, at.term, [](const TermStart& one) { return one.at.term; });
  return {at, start == lineage.terms.end() ? Incarnation() : start->leader};
}

bool contains(const Lineage& lineage, Index last, const EntryId& entry) {
  return entry.leader.is_random() && entry.at.index <= last &&
         term_of_entry(lineage, entry.at.index) == entry.at.term &&
         identify(lineage, entry.at) == entry;
}

std::optional<Divergence> find_divergence(const History& one, const History& other) {
  const Lineage& mine = *one.lineage;
  const Lineage& theirs = *other.lineage;
  const Index agreed = std::max(must_agree_up_to(one, other), must_agree_up_to(other, one));

  if (agreed >= founding_index && mine.founder != theirs.founder) return Divergence::founding;
  if (has_two_leaders(mine, theirs))
    return agreed < founding_index ? Divergence::founding : Divergence::leaders;
  if (differ_at(mine, theirs, agreed)) return Divergence::commits;
  return std::nullopt;
}

bool was_recovered_after(const History& own, const History& other) {
  const std::vector<TermStart>& theirs = other.lineage->terms;
  const Term reached = theirs.empty() ? Term() : theirs.back().at.term;
  return std::ranges::any_of(own.lineage->terms, [&](const TermStart& start) {
    return start.leader.is_of_recovery() && start.at.term > reached;
  });
}

std::string_view cause_of(Divergence divergence) {
  switch (divergence) {
    case Divergence::founding:
      return "the two were founded separately: servers have started empty, or were formatted again";
    case Divergence::leaders:
      return "one term has had two leaders: servers were restored from backups, or recovered";
    case Divergence::commits:
      return "one lacks what the other has committed: servers were restored from backups, or "
             "recovered";
    case Divergence::recovery:
      return "this server was recovered, but the majority is not lost and has a leader";
  }
  return {};
}

}  // namespace faultline::raft
