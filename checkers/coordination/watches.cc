#include "checkers/coordination/watches.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <limits>

#include "checkers/coordination/rules.h"

namespace faultline::coordination {
namespace {

using Event = Timeline::Event;
using Finding = std::optional<checkers::Finding>;

bool fires_once(Watch watch) { return watch != Watch::persistent && watch != Watch::recursive; }

/// Returns whether the event fires a watch. `set` is the response that set the watch.
bool fires(const Step& set, EventType type, const std::string& path) {
  if (set.watch == Watch::recursive)
    return type != EventType::children_changed &&
           (path == set.path || path.starts_with(set.path == "/" ? "/" : set.path + "/"));
  if (path != set.path) return false;
  if (set.watch == Watch::children)
    return type == EventType::children_changed || type == EventType::deleted;
  return set.watch == Watch::persistent || type != EventType::children_changed;
}

class WatchChecker {
 public:
  WatchChecker(const SessionHistory& session, const Timeline& timeline)
      : session_(session), timeline_(timeline) {}

  Finding take(const Step& step) {
    if (step.kind == Step::Kind::connected) {
      required_.clear();
      armed_.clear();
      connection_ = &step;
      return std::nullopt;
    }
    if (step.kind == Step::Kind::event && step.zxid < 0) return take_missed_event(step);
    if (step.kind == Step::Kind::restored) return take_restoration(step);

    advance_to(step.zxid);
    if (step.kind == Step::Kind::event) return take_event(step);
    if (!required_.empty()) return lost(required_.front(), step);

    const auto is_same = [&](const Step* set) {
      return set->watch == step.watch && set->path == step.path;
    };
    if (step.watch != Watch::none && std::ranges::none_of(held_, is_same)) {
      held_.push_back(&step);
      armed_.push_back(&step);
    }
    return std::nullopt;
  }

 private:
  struct RequiredEvent {
    const Step* watch;
    const Event* event;
  };

  static void remove_fired(std::vector<const Step*>& watches, EventType type,
                           const std::string& path) {
    std::erase_if(watches, [&](const Step* set) {
      return fires_once(set->watch) && fires(*set, type, path);
    });
  }

  // Fires the armed watches with all changes up to `zxid`, and queues the events that the client
  // must receive.
  void advance_to(Zxid zxid) {
    for (const Event& event : timeline_.between(armed_.empty() ? zxid : reached_, zxid)) {
      const auto watch = std::ranges::find_if(armed_, [&](const Step* set) {
        return fires(*set, event.type, event.path) &&
               (!event.after || *event.after >= std::max(set->zxid, restored_at_));
      });
      if (watch == armed_.end()) continue;
      if (event.is_public) required_.push_back({*watch, &event});
      remove_fired(armed_, event.type, event.path);
    }
    reached_ = std::max(reached_, zxid);
  }

  Finding take_event(const Step& step) {
    const auto matches_step = [&](const Event& event) {
      return event.zxid == step.zxid && event.type == step.event && event.path == step.path;
    };
    const auto match = std::ranges::find_if(
        required_, [&](const RequiredEvent& required) { return matches_step(*required.event); });
    if (match == required_.end()) {
      const std::vector<Event>& events = timeline_.of(step.path);
      const auto cause = std::ranges::find_if(events, matches_step);
      if (cause == events.end())
        return unwanted(anomaly::event_invented, step, "although no such change has happened");
      if (!cause->is_public)
        return unwanted(anomaly::event_without_right, step, "although it may not read that znode");
      return unwanted(anomaly::event_invented, step, "although it had no watch for it");
    }

    const bool is_next = timeline_.is_partial() ? required_.front().event->zxid == step.zxid
                                                : match == required_.begin();
    if (!is_next) return lost(required_.front(), step);
    required_.erase(match);
    remove_fired(held_, step.event, step.path);
    return std::nullopt;
  }

  /// Returns the first change that fires the watch after the watch was set.
  const Event* first_trigger(const Step& set) const {
    const std::vector<Event>& events = timeline_.of(set.path);
    const auto found =
        std::find_if(std::ranges::upper_bound(events, set.zxid, {}, &Event::zxid), events.end(),
                     [&](const Event& event) {
                       return event.earliest() > set.zxid && fires(set, event.type, event.path);
                     });
    return found == events.end() ? nullptr : &*found;
  }

  /// Returns whether a change after the watch was set, and up to `until`, may have fired it.
  bool may_have_fired(const Step& set, Zxid until) const {
    const auto is_cause = [&](const Event& event) {
      return event.zxid > set.zxid && event.earliest() <= until && fires(set, event.type, set.path);
    };
    using enum EventType;
    return std::ranges::any_of(timeline_.of(set.path), is_cause) ||
           std::ranges::any_of(std::array{created, deleted, data_changed, children_changed},
                               [&](EventType type) {
                                 return fires(set, type, set.path) &&
                                        timeline_.may_hide(type, set.path, set.zxid, until);
                               });
  }

  // Checks an event that the client missed while it was disconnected. A deletion is reported once
  // for the data watch and once for the child watch.
  Finding take_missed_event(const Step& step) {
    // The event has no zxid, but its cause cannot be newer than the next response.
    const std::span later(&step, session_.steps.data() + session_.steps.size());
    const auto response = std::ranges::find_if(later, &Step::is_response);
    const Zxid until = response == later.end() ? std::numeric_limits<Zxid>::max() : response->zxid;
    const auto has_cause = [&](const Step* set) {
      return fires_once(set->watch) && fires(*set, step.event, step.path) &&
             may_have_fired(*set, until);
    };
    if (caught_up_on_ != connection_) to_catch_up_ = held_;
    caught_up_on_ = connection_;
    const auto watch = std::ranges::find_if(to_catch_up_, has_cause);
    if (watch == to_catch_up_.end())
      return unwanted(anomaly::event_invented, step, "although its watches had missed nothing");
    to_catch_up_.erase(watch);
    remove_fired(held_, step.event, step.path);
    return std::nullopt;
  }

  // Checks that all missed events arrived before the setWatches response, and re-arms the remaining
  // watches.
  Finding take_restoration(const Step& step) {
    for (const Step* set : held_) {
      const Event* const trigger = fires_once(set->watch) ? first_trigger(*set) : nullptr;
      const bool is_gone_again =
          set->watch == Watch::exists &&
          (!timeline_.mzxid_at(set->path, step.zxid) ||
           timeline_.may_hide(EventType::deleted, set->path, set->zxid, step.zxid));
      if (trigger != nullptr && trigger->zxid <= step.zxid && !is_gone_again)
        return lost({set, trigger}, step);
    }
    armed_ = held_;
    reached_ = restored_at_ = step.zxid;
    return std::nullopt;
  }

  Finding lost(const RequiredEvent& required, const Step& later) const {
    Finding finding = finding_of(
        anomaly::event_lost, session_, required.event->path, {required.watch, &later},
        fmt::format(
            "{} has seen zxid {} without the event {} of zxid {}{}, for which it had set a watch",
            session_.client, hex(later.zxid),
            event_text(required.event->type, required.event->path), hex(required.event->zxid),
            required.event->after ? " or earlier" : ""));
    finding->record = required.event->zxid;
    return finding;
  }

  Finding unwanted(std::string_view anomaly, const Step& event, std::string_view why) const {
    return finding_of(anomaly, session_, event.path, {&event},
                      fmt::format("{} got the event {}, {}", session_.client,
                                  event_text(event.event, event.path), why));
  }

  const SessionHistory& session_;
  const Timeline& timeline_;
  // Each watch is identified by the response that set it.
  std::vector<const Step*> held_;   // The watches whose events the client has not received yet.
  std::vector<const Step*> armed_;  // The watches that are set on the server at `reached_`.
  // The watches that the client has sent in setWatches and that have not fired.
  std::vector<const Step*> to_catch_up_;
  const Step* connection_ = nullptr;
  const Step* caught_up_on_ = nullptr;  // The connection to which `to_catch_up_` belongs.
  Zxid reached_ = 0;
  Zxid restored_at_ = 0;
  std::deque<RequiredEvent> required_;
};

}  // namespace

std::optional<checkers::Finding> check_watches(const SessionHistory& session,
                                               const Timeline& timeline) {
  WatchChecker checker(session, timeline);
  for (const Step& step : session.steps) {
    if (Finding finding = checker.take(step)) return finding;
  }
  return std::nullopt;
}

}  // namespace faultline::coordination
