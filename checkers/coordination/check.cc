#include "checkers/coordination/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/sort.h"
#include "checkers/coordination/client_rules.h"
#include "checkers/coordination/rules.h"
#include "checkers/coordination/watches.h"

namespace faultline::coordination {
namespace {

using MaybeFinding = std::optional<checkers::Finding>;

/// Checks that the session keeps its id across connections, and that the zxids of its responses
/// never decrease.
MaybeFinding check_order(const SessionHistory& session) {
  const Step* newest = nullptr;
  for (const Step& step : session.steps) {
    if (step.kind == Step::Kind::connected && step.session != session.id) {
      return finding_of(
          anomaly::session_replaced, session, "", {&step},
          fmt::format(
              "{} asked for its session {}, and was given the new session {} without being told",
              session.client, hex(session.id), hex(step.session)));
    }
    // A client does not keep the zxid of an event.
    if (!step.is_response()) continue;
    if (newest != nullptr && step.zxid < newest->zxid) {
      return finding_of(anomaly::session_went_back, session, step.path, {newest, &step},
                        fmt::format("{} saw zxid {} after it had seen zxid {}", session.client,
                                    hex(step.zxid), hex(newest->zxid)));
    }
    newest = &step;
  }
  return std::nullopt;
}

std::string version_text(std::optional<Zxid> mzxid) {
  return mzxid ? "as it was set at zxid " + hex(*mzxid) : "as missing";
}

/// Compares a read, a listing or a sequential name with the tree at the response's zxid.
MaybeFinding check_response(const SessionHistory& session, const Step& step,
                            const Timeline& timeline) {
  const auto wrong_read = [&](const std::string& saw, const std::string& truth) {
    return finding_of(anomaly::wrong_read, session, step.path, {&step},
                      fmt::format("at zxid {} {} saw {} {}, and should have seen it {}",
                                  hex(step.zxid), session.client, step.path, saw, truth));
  };

  if (step.kind == Step::Kind::read || step.kind == Step::Kind::listed) {
    const std::optional<Zxid> mzxid = timeline.mzxid_at(step.path, step.zxid);
    if (step.mzxid != mzxid) return wrong_read(version_text(step.mzxid), version_text(mzxid));
  }
  if (step.kind == Step::Kind::listed) {
    const std::vector<std::string> children = timeline.children_at(step.path, step.zxid);
    const auto text = [](const std::vector<std::string>& names) {
      return fmt::format("with [{}]", fmt::join(names, ", "));
    };
    if (step.children != children) return wrong_read(text(step.children), text(children));
  }

  if (step.kind != Step::Kind::numbered) return std::nullopt;
  const std::vector<Timeline::Event>& events = timeline.of(step.path);
  const auto creation = std::ranges::find(events, step.zxid, &Timeline::Event::zxid);
  if (creation == events.end()) return wrong_read("as created", "as missing");
  if (step.path.ends_with(fmt::format("{:0{}}", creation->older_siblings, sequence_digits)))
    return std::nullopt;
  checkers::Finding finding =
      finding_of(anomaly::wrong_sequence, session, step.path, {&step},
                 fmt::format("{} got the name {}, although the parent had had {} children",
                             session.client, step.path, creation->older_siblings));
  finding.also_about.push_back(znode_subject(step.path.substr(0, step.path.rfind('/'))));
  return finding;
}

MaybeFinding check_responses(const SessionHistory& session, const Timeline& timeline) {
  for (const Step& step : session.steps) {
    if (MaybeFinding finding = check_response(session, step, timeline)) return finding;
  }
  return std::nullopt;
}

// Checks that the session did not expire early. A request that reaches the quorum keeps the session
// alive, unless the timeout has already passed.
//
// Clients cannot see which requests have reached the quorum, so the checker infers it. A server
// responds only after the leader has confirmed all requests older than a third of the timeout. Each
// response therefore proves that those older requests of the connection have arrived.
MaybeFinding check_expiry(const SessionHistory& session, Time expired_by, Duration clock_lag) {
  const Step* last_heard = nullptr;
  // The index of this connection's first step that is not yet known to have reached the quorum.
  std::size_t unconfirmed = 0;
  for (std::size_t index = 0; index < session.steps.size(); ++index) {
    const Step& step = session.steps[index];
    if (step.kind == Step::Kind::connected) {
      last_heard = &step;
      unconfirmed = index + 1;
    }
    if (!step.is_response()) continue;
    const bool is_in_time =
        last_heard != nullptr && step.at + clock_lag < last_heard->sent + session.timeout;
    for (; is_in_time && unconfirmed < index &&
           session.steps[unconfirmed].at + clock_lag + session.timeout / 3 < step.sent;
         ++unconfirmed) {
      if (session.steps[unconfirmed].kind != Step::Kind::event)
        last_heard = &session.steps[unconfirmed];
    }
  }
  if (last_heard == nullptr || expired_by + clock_lag >= last_heard->sent + session.timeout)
    return std::nullopt;

  using std::chrono::milliseconds;
  checkers::Finding finding = finding_of(
      anomaly::session_expired_early, session, "", {last_heard},
      fmt::format("session {} of {} expired {} ms after a request that had reached the quorum, "
                  "with a timeout of {} ms",
                  hex(session.id), session.client,
                  (expired_by - last_heard->sent) / milliseconds(1),
                  session.timeout / milliseconds(1)));
  finding.seen = checkers::Sighting{last_heard->sent, expired_by};
  return finding;
}

MaybeFinding check_ephemerals(const std::vector<Transaction>& transactions) {
  std::map<std::string, SessionId> owners;
  std::set<SessionId> ended;
  for (const Transaction& transaction : transactions) {
    for (const Change& change : transaction.changes) {
      if (change.owner != 0) owners[change.path] = change.owner;
      if (change.type == EventType::deleted) owners.erase(change.path);
    }

    ended.insert(transaction.ended);
    for (const auto& [path, owner] : owners) {
      if (!ended.contains(owner)) continue;
      return checkers::Finding{
          .anomaly = std::string(anomaly::ephemeral_outlives_session),
          .subject = znode_subject(path),
          .sentence = fmt::format(
              "the ephemeral znode {} exists at zxid {}, although its session {} has ended", path,
              hex(transaction.zxid), hex(owner)),
          .seen = checkers::Sighting{transaction.at, transaction.at},
          .also_about = {session_subject(owner)}};
    }
  }
  return std::nullopt;
}

/// Checks consecutive writes by different lock holders. The holders must not overlap, and the
/// earlier holder must write first.
MaybeFinding check_locks(
    std::vector<GuardedWrite> writes,
    const std::function<bool(const std::string& lock, Zxid zxid)>& existed_at) {
  stable_sort_by(writes, [](const GuardedWrite& write) {
    return std::pair(parent_of(write.lock), write.zxid);
  });
  for (std::size_t i = 1; i < writes.size(); ++i) {
    const GuardedWrite& before = writes[i - 1];
    const GuardedWrite& write = writes[i];
    if (write.lock == before.lock || parent_of(write.lock) != parent_of(before.lock)) continue;
    const bool is_former = write.acquired < before.acquired;
    const GuardedWrite& first = is_former ? write : before;
    const bool overlap = existed_at(first.lock, std::max(write.acquired, before.acquired));
    if (!overlap && !is_former) continue;

    return checkers::Finding{
        .anomaly =
            std::string(overlap ? anomaly::two_lock_holders : anomaly::former_holder_accepted),
        .subject = znode_subject(first.lock),
        .witness = {before.operation, write.operation},
        .sentence = overlap ? fmt::format("{} and {} held the lock at the same time", before.client,
                                          write.client)
                            : fmt::format("the resource accepted a write of {}, which had lost the "
                                          "lock, after one of {}",
                                          write.client, before.client),
        .also_about = {znode_subject(is_former ? before.lock : write.lock)}};
  }
  return std::nullopt;
}

using AddFinding = std::function<void(MaybeFinding)>;

void check_against_transactions(const History& history, const AddFinding& add) {
  const Timeline timeline(history.transactions);
  std::map<SessionId, Time> expiries;
  for (const Transaction& transaction : history.transactions) {
    if (transaction.is_expiry && history.has_true_clocks)
      expiries[transaction.ended] = transaction.at;
  }

  add(check_ephemerals(history.transactions));
  for (const SessionHistory& session : history.sessions) {
    add(check_responses(session, timeline));
    add(check_watches(session, timeline));
    if (expiries.contains(session.id))
      add(check_expiry(session, expiries.at(session.id), history.clock_lag));
  }
  add(check_locks(history.guarded_writes, [&](const std::string& lock, Zxid zxid) {
    return timeline.mzxid_at(lock, zxid).has_value();
  }));
}

// Returns a time by which clients knew that the session had expired.
std::optional<Time> seen_expired(const SessionHistory& session, const ObservedTree& tree) {
  for (const std::vector<Step>* steps : {&session.steps, &session.unanswered}) {
    if (std::ranges::count(*steps, Step::Kind::closed, &Step::kind) > 0) return std::nullopt;
  }
  const std::optional<Time> by_others = tree.seen_ended(session.id);
  return by_others ? std::min(*by_others, session.expired_at.value_or(*by_others))
                   : session.expired_at;
}

void check_against_clients(const History& history, const AddFinding& add) {
  const RequestedChanges requested(history);
  const ObservedTree tree(history, requested);
  const Timeline timeline = tree.timeline();

  for (const checkers::Finding& contradiction : tree.contradictions()) add(contradiction);
  add(check_write_order(history, requested));
  add(check_sequences(requested));
  add(check_acquisitions(history));
  add(check_seen_ephemerals(history, requested, tree));
  for (const SessionHistory& session : history.sessions) {
    add(check_watches(session, timeline));
    const std::optional<Time> expired = seen_expired(session, tree);
    if (expired && history.has_true_clocks) add(check_expiry(session, *expired, history.clock_lag));
  }
  add(check_locks(history.guarded_writes, [&](const std::string& lock, Zxid zxid) {
    return tree.last_seen().contains(lock) && tree.last_seen().at(lock).zxid >= zxid;
  }));
}

}  // namespace

std::vector<checkers::Finding> check(const History& history) {
  std::multimap<Time, checkers::Finding> findings;
  const auto add = [&](MaybeFinding finding) {
    if (finding) findings.insert({finding->seen ? finding->seen->at : Time::max(), *finding});
  };

  for (const SessionHistory& session : history.sessions) add(check_order(session));
  if (history.has_transactions) check_against_transactions(history, add);
  // The transactions name a mistake more exactly, so it is not reported a second time.
  if (history.has_requests && (findings.empty() || !history.has_transactions))
    check_against_clients(history, add);

  std::vector<checkers::Finding> in_order;
  for (auto& [at, finding] : findings) in_order.push_back(std::move(finding));
  return in_order;
}

std::vector<checkers::Examined> examined_in(const History& history) {
  using namespace anomaly;
  using checkers::examined;
  std::map<Step::Kind, std::uint64_t> steps;
  std::uint64_t responses = 0;
  std::uint64_t watches = 0;
  for (const SessionHistory& session : history.sessions) {
    for (const Step& step : session.steps) {
      ++steps[step.kind];
      responses += step.is_response() ? 1 : 0;
      watches += step.watch != Watch::none ? 1 : 0;
    }
  }

  std::uint64_t ended = 0;
  std::uint64_t expired = 0;
  for (const Transaction& transaction : history.transactions) {
    ended += transaction.ended != 0 ? 1 : 0;
    expired += transaction.is_expiry && history.has_true_clocks ? 1 : 0;
  }

  for (const SessionHistory& session : history.sessions) {
    if (history.has_transactions || !session.expired_at) continue;
    ++ended;
    expired += history.has_true_clocks ? 1 : 0;
  }
  if (!history.has_transactions) ended += steps[Step::Kind::closed];

  return {
      examined({"connections", {session_replaced}}, steps[Step::Kind::connected]),
      examined({"responses", {session_went_back}}, responses),
      examined({"reads compared with the tree", {wrong_read}},
               steps[Step::Kind::read] + steps[Step::Kind::listed]),
      examined({"sequential znodes", {wrong_sequence}}, steps[Step::Kind::numbered]),
      examined({"watches that were set", {event_lost}}, watches),
      examined({"watch events", {event_invented, event_without_right}}, steps[Step::Kind::event]),
      examined({"sessions that ended", {ephemeral_outlives_session}}, ended),
      examined({"sessions that expired under true clocks", {session_expired_early}}, expired),
      examined({"writes under a lock", {two_lock_holders, former_holder_accepted}},
               history.guarded_writes.size())};
}

}  // namespace faultline::coordination
