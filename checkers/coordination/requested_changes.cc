#include "checkers/coordination/requested_changes.h"

#include <algorithm>
#include <limits>

#include "checkers/coordination/timeline.h"

namespace faultline::coordination {
namespace {

std::string without_sequence(const std::string& path) {
  return path.substr(0, path.size() - std::min(path.size(), sequence_digits));
}

bool is_change_of(const Change& change, const std::string& path) {
  return change.is_prefix ? change.path == without_sequence(path) : change.path == path;
}

}  // namespace

RequestedChanges::RequestedChanges(const History& history) {
  const auto add_creations = [this](const Step& step) {
    for (const Change& change : step.changes) {
      if (change.type == EventType::created) creations_.emplace(change.path, &change);
      if (change.type == EventType::deleted || change.expires) removable_.insert(change.path);
    }
  };
  for (const SessionHistory& session : history.sessions) {
    for (const Step& step : session.steps) {
      add_creations(step);
      if (!step.changes.empty()) writes_.emplace(step.zxid, Observation{&session, &step});
      if (step.is_response() && step.error.empty() && step.kind != Step::Kind::closed)
        alive_at_[session.id] = step.zxid;
    }
    for (const Step& request : session.unanswered) {
      add_creations(request);
      if (!request.changes.empty()) add_unanswered(session, request);
    }
  }
}

void RequestedChanges::add_unanswered(const SessionHistory& session, const Step& request) {
  Zxid after = 0;
  Zxid until = std::numeric_limits<Zxid>::max();
  for (const Step& step : session.steps) {
    if (!step.is_response()) continue;
    if (step.sent < request.sent) after = step.zxid;
    if (step.sent <= request.at) continue;
    until = step.zxid;
    break;
  }
  for (const Change& change : request.changes)
    unanswered_.emplace(parent_of(change.path), Unanswered{&change, after, until});
}

std::vector<const Change*> RequestedChanges::unanswered_below(const std::string& parent, Zxid after,
                                                              Zxid until) const {
  std::vector<const Change*> changes;
  for (auto [entry, end] = unanswered_.equal_range(parent); entry != end; ++entry) {
    const Unanswered& request = entry->second;
    if (std::max(after, request.after) < std::min(until, request.until))
      changes.push_back(request.change);
  }
  return changes;
}

bool RequestedChanges::may_be_unanswered(EventType type, const std::string& path, Zxid after,
                                         Zxid until, const std::optional<std::string>& data) const {
  if (type == EventType::children_changed) {
    return std::ranges::any_of(unanswered_below(path, after, until), [](const Change* change) {
      return change->type != EventType::data_changed;
    });
  }
  return std::ranges::any_of(unanswered_below(parent_of(path), after, until),
                             [&](const Change* change) {
                               return change->type == type && is_change_of(*change, path) &&
                                      (!data || *data == change->data);
                             });
}

std::int64_t RequestedChanges::unanswered_creates_below(const std::string& parent, Zxid after,
                                                        Zxid until) const {
  return std::ranges::count(unanswered_below(parent, after, until), EventType::created,
                            &Change::type);
}

bool RequestedChanges::may_be_hidden(EventType type, const std::string& path, Zxid after,
                                     Zxid until) const {
  if (after >= until || (after + 1 == until && writes_.contains(until))) return false;
  if (may_be_unanswered(type, path, after, until)) return true;

  if (type == EventType::deleted) {
    return std::ranges::any_of(creations_of(path),
                               [&](const Change* one) { return may_vanish(*one, until); });
  }
  if (type != EventType::children_changed) return false;
  for (auto child = creations_.upper_bound(path);
       child != creations_.end() && child->first.starts_with(path); ++child) {
    if (may_vanish(*child->second, until) && parent_of(child->first) == path) return true;
  }
  return false;
}

bool RequestedChanges::may_vanish(const Change& creation, Zxid until) const {
  if (creation.owner == 0) return creation.expires;
  const auto alive = alive_at_.find(creation.owner);
  return alive == alive_at_.end() || alive->second < until;
}

std::vector<const Change*> RequestedChanges::creations_of(const std::string& path) const {
  std::vector<const Change*> found;
  for (const std::string& key : {path, without_sequence(path)}) {
    for (auto [entry, end] = creations_.equal_range(key); entry != end; ++entry) {
      if (is_change_of(*entry->second, path)) found.push_back(entry->second);
    }
    // A number is given only once, unless the parent is deleted and created again.
    if (!found.empty() && !removable_.contains(parent_of(path))) break;
  }
  return found;
}

SessionId RequestedChanges::sole_owner(const std::string& path) const {
  const std::vector<const Change*> creations = creations_of(path);
  if (creations.empty()) return 0;
  const SessionId owner = creations.front()->owner;
  return std::ranges::count(creations, owner, &Change::owner) == std::ssize(creations) ? owner : 0;
}

bool RequestedChanges::is_public(const std::string& path) const {
  return std::ranges::all_of(creations_of(path), &Change::is_public);
}

}  // namespace faultline::coordination
