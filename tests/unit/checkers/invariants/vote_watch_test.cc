// Tests each guarantee of a voter with one violation and the closest allowed behaviour.
#include "checkers/invariants/vote_watch.h"

#include "catch2.h"
#include "has_only.h"

using namespace faultline::checkers;

namespace {

constexpr Elector a{1, 10};
constexpr Elector b{2, 20};
constexpr Elector c{3, 30};

}  // namespace

TEST_CASE("vote watch: no voter votes for a log that is older than its own") {
  VoteWatch watch;
  watch.stands(a, 5, {3, 10});
  CHECK(watch.decides(b, 5, a, {3, 10}).empty());
  CHECK(watch.decides(b, 5, a, {2, 90}).empty());
  has_only(watch.decides(b, 5, a, {3, 11}), anomaly::vote_for_older_log);
  has_only(watch.decides(b, 5, a, {4, 1}), anomaly::vote_for_older_log);
}

TEST_CASE(
    "vote watch: a voter has one repeatable vote per term, and a node with a new disk is a "
    "different voter") {
  VoteWatch watch;
  CHECK(watch.promises(a, 5, b).empty());
  CHECK(watch.promises(a, 5, b).empty());
  CHECK(watch.promises(a, 6, c).empty());
  CHECK(watch.promises({1, 11}, 5, c).empty());
  has_only(watch.promises(a, 5, c), anomaly::two_votes_in_term);
}

TEST_CASE("vote watch: what a leader commits is on the disks of a majority of the voters") {
  VoteWatch watch;
  const std::vector<Elector> voters{a, b, c};
  watch.persists(a, {5, 9});
  has_only(watch.commits(a, 5, {5, 9}, voters), anomaly::committed_by_minority);
  watch.persists(b, {5, 8});
  has_only(watch.commits(a, 5, {5, 9}, voters), anomaly::committed_by_minority);
  watch.persists(b, {4, 9});  // This is a different entry, from an older leader.
  has_only(watch.commits(a, 5, {5, 9}, voters), anomaly::committed_by_minority);
  watch.persists(b, {5, 9});
  CHECK(watch.commits(a, 5, {5, 9}, voters).empty());
  CHECK(watch.commits(a, 5, {5, 9}, std::vector{a}).empty());
  has_only(watch.commits(a, 6, {5, 9}, voters), anomaly::committed_of_older_term);
}

TEST_CASE(
    "vote watch: a voter still counts towards an entry's majority after following another leader") {
  VoteWatch watch;
  watch.persists(a, {5, 9});
  watch.persists(b, {5, 9});
  watch.persists(b, {6, 8});
  CHECK(watch.commits(a, 5, {5, 9}, std::vector{a, b, c}).empty());
}

TEST_CASE("vote watch: a vote is sent only once it is durable") {
  CHECK(check_vote_told(a, 5, true).empty());
  has_only(check_vote_told(a, 5, false), anomaly::vote_not_durable);
}

TEST_CASE(
    "vote watch: a voter change waits for the commit of the previous change and of an entry in the "
    "leader's term") {
  CHECK(check_voter_change(a, 5, {5, 9}, 0).empty());
  has_only(check_voter_change(a, 5, {4, 9}, 0), anomaly::voters_changed_too_early);
  has_only(check_voter_change(a, 5, {5, 9}, 1), anomaly::voters_changed_too_early);
}

TEST_CASE("vote watch: a leader needs a majority of votes, and of fresh answers for a read") {
  const std::vector voters{a, b, c};
  VoteWatch watch;
  CHECK(watch.promises(b, 4, a).empty());
  has_only(watch.leads(a, 5, voters), anomaly::elected_by_minority);
  CHECK(watch.promises(c, 5, a).empty());
  CHECK(watch.leads(a, 5, voters).empty());

  watch.answers(b, 5, 10);
  watch.answers(c, 6, 12);
  CHECK(watch.reads(a, 5, 9, {5, 3}, voters).empty());
  CHECK(ids_of(watch.reads(a, 5, 9, {4, 2}, voters)) == "read-not-confirmed/term");
  CHECK(ids_of(watch.reads(a, 5, 11, {5, 3}, voters)) == "read-not-confirmed/majority");
}
