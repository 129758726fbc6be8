#include "checkers/share_history.h"

#include <algorithm>

namespace faultline::checkers {

void ShareHistory::add_view(const LeaderView& view) {
  const auto last = std::find_if(views.rbegin(), views.rend(), [&](const LeaderView& known) {
    return known.partition == view.partition && known.broker == view.broker;
  });
  if (last != views.rend() && last->leader == view.leader && last->epoch == view.epoch) {
    last->sent = view.sent;
  } else {
    views.push_back(view);
  }
}

void count_times_from(Time begin, ShareHistory& history) {
  const Duration shift = begin - Time{};
  const auto shift_all = [&](auto& exchanges) {
    for (auto& exchange : exchanges) {
      exchange.sent -= shift;
      exchange.ended -= shift;
    }
  };

  shift_all(history.views);
  for (ShareGroupHistory& group : history.groups) {
    shift_all(group.progress);
    shift_all(group.resets);
    for (ShareRequest& request : group.requests) {
      request.sent -= shift;
      if (request.ended) *request.ended -= shift;
    }
    for (ShareMemberEvent& event : group.member_events) event.at -= shift;
    for (ShareDeadLetter& letter : group.dead_letters) letter.read_at -= shift;
    if (group.drained_at) *group.drained_at -= shift;
  }
}

}  // namespace faultline::checkers
