#include "checkers/coordination/timeline.h"
#include "base/sort.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace faultline::coordination {

Timeline::Timeline(const std::vector<Transaction>& transactions) {
  std::map<std::string, std::int64_t> children_created;
  // This znode exists from the start.
  events_.push_back({0, EventType::created, "/zookeeper/config"});
  for (const Transaction& transaction : transactions) {
    for (const Change& change : transaction.changes) {
      const std::string parent = parent_of(change.path);
      Event event{transaction.zxid, change.type, change.path, change.is_public};
      if (change.type == EventType::created) event.older_siblings = children_created[parent]++;
      if (change.type == EventType::deleted) children_created.erase(change.path);
      events_.push_back(event);
      if (change.type == EventType::data_changed) continue;
      by_parent_[parent].push_back(event);
      events_.push_back({transaction.zxid, EventType::children_changed, parent});
    }
  }
  for (const Event& event : events_) by_path_[event.path].push_back(event);
}

Timeline::Timeline(std::vector<Event> events, MayHide may_hide)
    : events_(std::move(events)), may_hide_(std::move(may_hide)) {
  stable_sort_by(events_,
                 [](const Event& event) { return std::pair(event.zxid, event.after.has_value()); });
  for (const Event& event : events_) by_path_[event.path].push_back(event);
}

std::string parent_of(const std::string& path) {
  return path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
}

std::span<const Timeline::Event> Timeline::between(Zxid after, Zxid until) const {
  return {std::ranges::upper_bound(events_, after, {}, &Event::zxid),
          std::ranges::upper_bound(events_, std::max(after, until), {}, &Event::zxid)};
}

const std::vector<Timeline::Event>& Timeline::of(const std::string& path) const {
  static const std::vector<Event> none;
  return by_path_.contains(path) ? by_path_.at(path) : none;
}

std::optional<Zxid> Timeline::mzxid_at(const std::string& path, Zxid zxid) const {
  const std::vector<Event>& events = of(path);
  for (auto next = std::ranges::upper_bound(events, zxid, {}, &Event::zxid);
       next != events.begin();) {
    const Event& last = *--next;
    if (last.type != EventType::children_changed)
      return last.type == EventType::deleted ? std::nullopt : std::optional(last.zxid);
  }
  return std::nullopt;
}

std::vector<std::string> Timeline::children_at(const std::string& path, Zxid zxid) const {
  if (!by_parent_.contains(path)) return {};
  std::set<std::string_view> names;
  for (const Event& event : by_parent_.at(path)) {
    if (event.zxid > zxid) break;
    const std::string_view name = std::string_view(event.path).substr(event.path.rfind('/') + 1);
    if (event.type == EventType::created) {
      names.insert(name);
    } else {
      names.erase(name);
    }
  }
  return {names.begin(), names.end()};
}

std::string hex(std::int64_t number) { return fmt::format("{:#x}", number); }

std::string event_text(EventType type, const std::string& path) {
  constexpr std::array names{"NodeCreated ", "NodeDeleted ", "NodeDataChanged ",
                             "NodeChildrenChanged "};
  return names.at(static_cast<std::size_t>(type) - 1) + path;
}

checkers::Subject znode_subject(std::string path) { return {"znode", std::move(path)}; }
checkers::Subject session_subject(SessionId session) {
  return {"session", "session " + hex(session)};
}

checkers::Finding finding_of(std::string_view anomaly, const SessionHistory& session,
                             const std::string& path, std::initializer_list<const Step*> steps,
                             const std::string& sentence) {
  checkers::Finding finding{.anomaly = std::string(anomaly),
                            .subject = session_subject(session.id),
                            .sentence = sentence};
  if (!path.empty())
    finding.also_about.push_back(std::exchange(finding.subject, znode_subject(path)));
  for (const Step* step : steps) {
    if (step->operation) finding.witness.push_back(*step->operation);
    finding.seen = checkers::Sighting{finding.seen ? finding.seen->from : step->at, step->at};
  }
  return finding;
}

}  // namespace faultline::coordination
