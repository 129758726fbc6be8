#include "checkers/invariants/vote_watch.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

namespace {

// Formats the term and the index, for example as "3.17".
std::string words_for(const LogPosition& at) { return fmt::format("{}.{}", at.term, at.index); }

}  // namespace

std::vector<Finding> check_vote_told(const Elector& voter, std::int64_t term, bool durable) {
  if (durable) return {};
  return {finding_about(anomaly::vote_not_durable, {},
                        "{} announces its vote in term {}, which is not on its disk yet",
                        part::Node{voter.node}, term)};
}

std::vector<Finding> check_voter_change(const Elector& leader, std::int64_t term,
                                        const LogPosition& committed, std::int64_t open_changes) {
  if (committed.term == term && open_changes == 0) return {};
  return {finding_about(
      anomaly::voters_changed_too_early, {},
      "{}, leader of term {}, changes the voters before {} is committed", part::Node{leader.node},
      term, std::string(open_changes > 0 ? "the last change" : "an entry of its term"))};
}

std::vector<Finding> VoteWatch::decides(const Elector& voter, std::int64_t term,
                                        const Elector& candidate, const LogPosition& last) const {
  const auto stood = stood_.find({term, candidate});
  if (stood == stood_.end() || stood->second >= last) return {};
  return {finding_about(anomaly::vote_for_older_log, {},
                        "{}, whose log ends at {}, votes in term {} for {}, whose log ends at {}",
                        part::Node{voter.node}, words_for(last), term, part::Node{candidate.node},
                        words_for(stood->second))};
}

std::vector<Finding> VoteWatch::promises(const Elector& voter, std::int64_t term,
                                         const Elector& candidate) {
  const Elector& first = votes_.try_emplace({term, voter}, candidate).first->second;
  if (first == candidate) return {};
  return {finding_about(anomaly::two_votes_in_term, {}, "{} has voted for {} and for {} in term {}",
                        part::Node{voter.node}, part::Node{first.node}, part::Node{candidate.node},
                        term)};
}

std::vector<Finding> VoteWatch::leads(const Elector& leader, std::int64_t term,
                                      std::span<const Elector> voters) const {
  const auto votes = std::ranges::count_if(voters, [&](const Elector& voter) {
    const auto vote = votes_.find({term, voter});
    return voter == leader || (vote != votes_.end() && vote->second == leader);
  });
  if (2 * votes > std::ssize(voters)) return {};
  return {finding_about(anomaly::elected_by_minority, {},
                        "{} leads term {} with the votes of {} of {} voters",
                        part::Node{leader.node}, term, votes, voters.size())};
}

std::vector<Finding> VoteWatch::reads(const Elector& leader, std::int64_t term,
                                      std::uint64_t moment, const LogPosition& at,
                                      std::span<const Elector> voters) const {
  if (at.term != term) {
    return {finding_about({anomaly::read_not_confirmed, "term"}, {},
                          "{}, leader of term {}, serves a read as of entry {}",
                          part::Node{leader.node}, term, words_for(at))};
  }
  const auto answers = std::ranges::count_if(voters, [&](const Elector& voter) {
    const auto answer = answered_.find({term, voter});
    return voter == leader || (answer != answered_.end() && answer->second > moment);
  });
  if (2 * answers > std::ssize(voters)) return {};
  return {finding_about(
      {anomaly::read_not_confirmed, "majority"}, {},
      "{} serves a read in term {}, and only {} of {} voters have answered since it began",
      part::Node{leader.node}, term, answers, voters.size())};
}

void VoteWatch::persists(const Elector& holder, const LogPosition& end) {
  std::int64_t& index = durable_[holder][end.term];
  index = std::max(index, end.index);
}

// Returns whether the holder's durable log has reached at least the index of `end`, in the term of
// `end` or in a later term.
bool VoteWatch::has(const Elector& holder, const LogPosition& end) const {
  const auto log = durable_.find(holder);
  if (log == durable_.end()) return false;
  return std::any_of(log->second.lower_bound(end.term), log->second.end(),
                     [&](const auto& known) { return known.second >= end.index; });
}

std::vector<Finding> VoteWatch::commits(const Elector& leader, std::int64_t term,
                                        const LogPosition& end,
                                        std::span<const Elector> voters) const {
  if (end.term != term) {
    return {finding_about(anomaly::committed_of_older_term, {},
                          "{}, leader of term {}, counts entry {} as committed",
                          part::Node{leader.node}, term, words_for(end))};
  }
  const auto holders = std::count_if(voters.begin(), voters.end(),
                                     [&](const Elector& voter) { return has(voter, end); });
  if (2 * static_cast<std::size_t>(holders) > voters.size()) return {};
  return {
      finding_about(anomaly::committed_by_minority, {},
                    "{} counts entry {} as committed, which {} of {} voters have on their disks",
                    part::Node{leader.node}, words_for(end), holders, voters.size())};
}

}  // namespace faultline::checkers
