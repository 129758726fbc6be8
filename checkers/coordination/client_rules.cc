#include "checkers/coordination/client_rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sort.h"
#include "base/text.h"
#include "checkers/coordination/rules.h"

namespace faultline::coordination {
namespace {

std::string_view sequence_of(std::string_view name) {
  return name.substr(name.size() - std::min(name.size(), sequence_digits));
}

// Returns a zxid at which the session had certainly ended.
std::optional<Zxid> ended_by(const SessionHistory& session, const RequestedChanges& requested) {
  for (const Step& step : session.steps) {
    if (step.kind == Step::Kind::closed && step.error.empty()) return step.zxid;
  }
  if (!session.expired_at) return std::nullopt;
  // A read may be stale, but a later write is ordered after the expiry.
  for (const auto& [zxid, write] : requested.writes()) {
    if (write.step->sent > *session.expired_at) return zxid;
  }
  return std::nullopt;
}

}  // namespace

std::optional<checkers::Finding> check_write_order(const History& history,
                                                   const RequestedChanges& requested) {
  std::vector<Observation> seen;
  for (const SessionHistory& session : history.sessions) {
    for (const Step& step : session.steps) seen.push_back({&session, &step});
  }
  stable_sort_by(seen, [](const auto& one) { return -one.step->zxid; });

  auto next = seen.begin();
  Observation first;  // The earliest step that has the write's zxid or a higher one.
  Observation later_write;
  for (auto entry = requested.writes().rbegin(); entry != requested.writes().rend(); ++entry) {
    const auto& [zxid, write] = *entry;
    for (; next != seen.end() && next->step->zxid >= zxid; ++next) {
      if (first.step == nullptr || next->step->at < first.step->at) first = *next;
    }

    const bool is_shared = later_write.step != nullptr && later_write.step->zxid == zxid;
    const Observation other = is_shared ? later_write : first;
    later_write = write;
    if (other.step == nullptr || (!is_shared && other.step->at >= write.step->sent)) continue;
    return finding_of(
        checkers::anomaly::not_linearizable, *write.session, write.step->changes.front().path,
        {other.step, write.step},
        fmt::format("a write of {} got zxid {}, although {} {}", write.session->client, hex(zxid),
                    other.session->client,
                    is_shared ? "got it for another write"
                              : "had seen zxid " + hex(other.step->zxid) + " before it was sent"));
  }
  return std::nullopt;
}

std::optional<checkers::Finding> check_sequences(const RequestedChanges& requested) {
  struct Counter {
    Zxid known_at = 0;
    std::int64_t least = 0;
  };
  std::map<std::string, Counter> counters;  // By the parent's path.
  for (const auto& [zxid, write] : requested.writes()) {
    for (const Change& change : write.step->changes) {
      if (change.type == EventType::data_changed) continue;
      counters[change.path] = {zxid, 0};
      if (change.type == EventType::deleted) continue;

      const std::string parent = parent_of(change.path);
      Counter& counter = counters[parent];
      const std::int64_t least = counter.least++;
      if (write.step->kind != Step::Kind::numbered) continue;

      const std::string& name = write.step->path;
      const std::int64_t number = integer_value<std::int64_t>(sequence_of(name)).value_or(-1);
      const std::int64_t most =
          least + requested.unanswered_creates_below(parent, counter.known_at, zxid);
      const bool may_be_new =
          requested.may_be_unanswered(EventType::created, parent, counter.known_at, zxid);
      counter = {zxid, number + 1};
      if (number <= most && number >= (may_be_new ? 0 : least)) continue;
      return finding_of(anomaly::wrong_sequence, *write.session, name, {write.step},
                        fmt::format("{} got the name {}, although the parent had had {}{} children",
                                    write.session->client, name, least,
                                    most == least ? "" : fmt::format(" to {}", most)));
    }
  }
  return std::nullopt;
}

std::optional<checkers::Finding> check_acquisitions(const History& history) {
  if (history.guarded_writes.empty()) return std::nullopt;

  // When each client first saw a znode at the head of its line, by client, path and zxid.
  std::map<std::tuple<std::string, std::string, Zxid>, Time> heads;
  for (const SessionHistory& session : history.sessions) {
    for (const Step& step : session.steps) {
      if (step.children.empty()) continue;
      const std::string& head = *std::ranges::min_element(step.children, {}, sequence_of);
      heads.try_emplace(
          {session.client, (step.path == "/" ? "/" : step.path + "/") + head, step.zxid}, step.at);
    }
  }

  for (const GuardedWrite& write : history.guarded_writes) {
    const auto seen = heads.find({write.client, write.lock, write.acquired});
    if (seen != heads.end() && seen->second <= write.at) continue;
    return checkers::Finding{
        .anomaly = std::string(anomaly::two_lock_holders),
        .subject = znode_subject(write.lock),
        .witness = {write.operation},
        .sentence = fmt::format(
            "{} wrote as the holder of {}, but had not seen that znode first in line at zxid {}",
            write.client, write.lock, hex(write.acquired))};
  }
  return std::nullopt;
}

std::optional<checkers::Finding> check_seen_ephemerals(const History& history,
                                                       const RequestedChanges& requested,
                                                       const ObservedTree& tree) {
  std::map<SessionId, Zxid> ends;
  for (const SessionHistory& session : history.sessions) {
    const std::optional<Zxid> end = ended_by(session, requested);
    if (end && session.id != 0) ends[session.id] = *end;
  }

  for (const auto& [path, seen] : tree.last_seen()) {
    const auto end = ends.find(requested.sole_owner(path));
    if (end == ends.end() || seen.zxid < end->second) continue;
    return finding_of(
        anomaly::ephemeral_outlives_session, *seen.by.session, path, {seen.by.step},
        fmt::format("{} saw the ephemeral znode {} at zxid {}, although its session {} had ended",
                    seen.by.session->client, path, hex(seen.zxid), hex(end->first)));
  }
  return std::nullopt;
}

}  // namespace faultline::coordination
