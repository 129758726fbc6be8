#include "checkers/coordination/observed_tree.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sort.h"
#include "checkers/coordination/rules.h"

namespace faultline::coordination {

ObservedTree::ObservedTree(const History& history, const RequestedChanges& requested)
    : requested_(requested) {
  const auto for_each = [&](Step::Kind kind, void (ObservedTree::*add)(const Observation&)) {
    for (const SessionHistory& session : history.sessions) {
      for (const Step& step : session.steps) {
        // The servers write the znodes below /zookeeper themselves.
        if (step.kind == kind && step.zxid >= 0 && !step.path.starts_with("/zookeeper"))
          (this->*add)({&session, &step});
      }
    }
  };

  // A write says more about a change than its event, and the event more than a read.
  for (const auto& [zxid, write] : requested.writes()) {
    for (const Change& change : write.step->changes)
      add_change(change.path, {change.type, &change}, write);
  }
  for_each(Step::Kind::event, &ObservedTree::add_event);
  for_each(Step::Kind::read, &ObservedTree::add_read);
  for_each(Step::Kind::listed, &ObservedTree::add_listing);
  for (auto& [path, znode] : znodes_) follow(path, znode);
}

void ObservedTree::add_change(const std::string& path, KnownChange change, const Observation& by) {
  const Zxid zxid = by.step->zxid;
  Znode& znode = znodes_[path];
  znode.changes.emplace(zxid, change);
  znode.states.push_back({zxid - 1, change.type != EventType::created, std::nullopt, by});
  const bool exists = change.type != EventType::deleted;
  znode.states.push_back({zxid, exists, exists ? std::optional(zxid) : std::nullopt, by});
  if (change.type != EventType::data_changed) ++znodes_[parent_of(path)].child_changes[zxid];
}

// An event without a possible cause stays out of the timeline, so check_watches() reports it.
void ObservedTree::add_event(const Observation& event) {
  const Step& step = *event.step;
  if (!requested_.may_be_hidden(step.event, step.path, step.zxid - 1, step.zxid)) return;
  Znode& znode = znodes_[step.path];
  if (step.event == EventType::children_changed) {
    znode.child_changes.try_emplace(step.zxid, 0);
  } else if (!znode.changes.contains(step.zxid)) {
    add_change(step.path, {step.event, nullptr}, event);
  }
}

void ObservedTree::add_read(const Observation& read) {
  const Step& step = *read.step;
  Znode& znode = znodes_[step.path];
  if (!step.mzxid) return znode.states.push_back({step.zxid, false, std::nullopt, read});

  const Zxid mzxid = *step.mzxid;
  const auto known = znode.changes.find(mzxid);
  const auto may_be = [&](EventType type) {
    return !requested_.writes().contains(mzxid) &&
           requested_.may_be_unanswered(type, step.path, mzxid - 1, mzxid, step.data);
  };
  const Change* const write = known != znode.changes.end() ? known->second.requested : nullptr;
  const bool was_written = write != nullptr
                               ? !step.data || *step.data == write->data
                               : may_be(EventType::created) || may_be(EventType::data_changed);
  if (!was_written || mzxid > step.zxid) {
    return contradictions_.push_back(finding_of(
        anomaly::wrong_read, *read.session, step.path, {&step},
        fmt::format("at zxid {} {} saw {}{} as it was set at zxid {}, but no request had set it so",
                    hex(step.zxid), read.session->client, step.path,
                    step.data ? " with the data '" + *step.data + "'" : "", hex(mzxid))));
  }

  // It may have been a creation too, but that fires the same watches of this znode.
  if (znode.changes.emplace(mzxid, KnownChange{EventType::data_changed, nullptr}).second)
    znode.states.push_back({mzxid, true, mzxid, read});
  znode.states.push_back({step.zxid, true, mzxid, read});
}

void ObservedTree::add_listing(const Observation& listing) {
  add_read(listing);
  const Step& step = *listing.step;
  const auto [first, is_first] = znodes_[step.path].listings.emplace(step.zxid, listing);
  if (is_first) {
    for (const std::string& name : step.children)
      znodes_[step.path + "/" + name].states.push_back({step.zxid, true, std::nullopt, listing});
  } else if (const Observation& other = first->second; other.step->children != step.children) {
    contradictions_.push_back(
        finding_of(anomaly::wrong_read, *listing.session, step.path, {other.step, &step},
                   fmt::format("at zxid {} {} and {} saw different children of {}", hex(step.zxid),
                               other.session->client, listing.session->client, step.path)));
  }
}

// A listing also shows that all other children are missing. Only the listings next to a state in
// which the child exists add evidence, so the work stays linear.
void ObservedTree::add_absences(const std::string& path, Znode& znode) const {
  const auto parent = znodes_.find(parent_of(path));
  if (parent == znodes_.end()) return;
  const std::map<Zxid, Observation>& listings = parent->second.listings;
  const std::string name = path.substr(path.rfind('/') + 1);

  for (std::size_t i = 0, count = znode.states.size(); i < count; ++i) {
    if (!znode.states[i].exists) continue;
    auto [listing, end] = listings.equal_range(znode.states[i].zxid);
    if (listing != listings.begin()) --listing;
    if (end != listings.end()) ++end;
    for (; listing != end; ++listing) {
      if (std::ranges::count(listing->second.step->children, name) == 0)
        znode.states.push_back({listing->first, false, std::nullopt, listing->second});
    }
  }
}

void ObservedTree::follow(const std::string& path, Znode& znode) {
  add_absences(path, znode);
  stable_sort_by(znode.states, [](const State& state) {
    return std::pair(state.zxid, state.mzxid != state.zxid);
  });

  State before;   // The tree begins empty.
  State version;  // The last state that was missing or had an mzxid.
  for (const State& state : znode.states) {
    if (state.mzxid && state.mzxid != state.zxid && state.mzxid != version.mzxid)
      return contradict(path, version, state);
    if (state.exists != before.exists && !explain(path, before, state))
      return contradict(path, before, state);

    before = state;
    if (state.mzxid || !state.exists) version = state;
    if (state.exists) last_seen_[path] = {state.zxid, state.by};
  }
}

// Returns whether the znode can have appeared or vanished between the two states.
bool ObservedTree::explain(const std::string& path, const State& before, const State& state) {
  if (state.zxid == before.zxid) return false;
  const EventType type = state.exists ? EventType::created : EventType::deleted;
  const std::map<Zxid, KnownChange>& changes = znodes_.at(path).changes;
  const auto known = changes.find(state.zxid);
  const bool is_known = known != changes.end() && known->second.type == type;
  if (is_known && known->second.requested != nullptr) return true;
  if (!requested_.may_be_hidden(type, path, before.zxid, state.zxid)) return false;

  if (!state.exists && !requested_.may_be_unanswered(type, path, before.zxid, state.zxid)) {
    Time& ended = seen_ended_.try_emplace(requested_.sole_owner(path), Time::max()).first->second;
    ended = std::min(ended, state.by.step->at);
  }
  if (!is_known)
    inexact_.push_back({state.zxid, type, path, requested_.is_public(path), 0, before.zxid});
  return true;
}

void ObservedTree::contradict(const std::string& path, const State& before, const State& state) {
  const auto text = [](const State& one) {
    std::string what = one.exists ? "existed" : "was missing";
    if (one.mzxid) what = "had the data of zxid " + hex(*one.mzxid);
    return fmt::format("{} at zxid {} for {}", what, hex(one.zxid), one.by.session->client);
  };
  if (before.by.step == nullptr) {
    return contradictions_.push_back(
        finding_of(anomaly::wrong_read, *state.by.session, path, {state.by.step},
                   fmt::format("{} {}, but no request had created it", path, text(state))));
  }
  contradictions_.push_back(finding_of(
      anomaly::wrong_read, *state.by.session, path, {before.by.step, state.by.step},
      fmt::format("{} {}, and {}, which no request explains", path, text(before), text(state))));
}

std::optional<Time> ObservedTree::seen_ended(SessionId session) const {
  const auto found = seen_ended_.find(session);
  return found == seen_ended_.end() ? std::nullopt : std::optional(found->second);
}

Timeline ObservedTree::timeline() const {
  std::vector<Timeline::Event> events = inexact_;
  for (const auto& [path, znode] : znodes_) {
    const bool is_public = requested_.is_public(path);
    for (const auto& [zxid, change] : znode.changes)
      events.push_back({zxid, change.type, path, is_public});
    for (const auto& [zxid, count] : znode.child_changes)
      events.insert(events.end(), std::max<std::size_t>(count, 1),
                    {zxid, EventType::children_changed, path});
  }

  // The parent's event for an inexact change may be one of those that are known already.
  for (const Timeline::Event& change : inexact_) {
    const auto parent = znodes_.find(parent_of(change.path));
    if (parent == znodes_.end()) continue;
    const std::map<Zxid, std::size_t>& known = parent->second.child_changes;
    if (known.lower_bound(change.earliest()) == known.upper_bound(change.zxid))
      events.push_back(
          {change.zxid, EventType::children_changed, parent->first, true, 0, change.after});
  }
  return {std::move(events), std::bind_front(&RequestedChanges::may_be_hidden, &requested_)};
}

}  // namespace faultline::coordination
