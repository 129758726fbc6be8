#include "app/queues/deletions.h"

#include <algorithm>
#include "base/check.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

/// A tag ends with a sequence number, or with two that a dash separates.
std::pair<std::uint64_t, std::uint64_t> sequence_in_tag(std::string_view tag) {
  tag.remove_prefix(tag.rfind(' ') + 1);
  const std::size_t dash = tag.find('-');
  const auto number = [](std::string_view text) {
    return integer_value<std::uint64_t>(text).value_or(0);
  };
  return {number(tag.substr(0, dash)),
          dash == std::string_view::npos ? 0 : number(tag.substr(dash + 1))};
}

/// A stream keeps the messages that it has delivered. A list or a queue does not.
bool is_stored_under(const std::string& name, const TrackedMessage& message, const QueueLog& log) {
  if (!message.tag.empty()) return name.empty() || message.tag.starts_with(name + " ");
  const auto was_moved_there = [&](const auto& hold) {
    return name.empty() || hold.second.event.via == name;
  };
  if (message.waiting == 0) return std::ranges::any_of(message.holds, was_moved_there);
  return name.empty() || message.name == name ||
         (log.rules.is_routed(message.name) && log.subscriptions.contains(name));
}

/// Returns the messages of the event's queue, in the order of the server's indices.
std::vector<std::size_t> stored_messages(const QueueEvent& event, const QueueLog& log) {
  std::vector<std::size_t> stored;
  bool is_newest_first = false;
  for (std::size_t index = 0; index < log.messages.size(); ++index) {
    const TrackedMessage& message = log.messages[index];
    if (message.deletion || !is_stored_under(event.name, message, log)) continue;
    if (!event.subject.empty() && !matches_subject(event.subject, message.name)) continue;
    const QueueEvent* reader = log.subscription_for(message.name);
    if (reader == nullptr || (event.database >= 0 && reader->database != event.database)) continue;
    is_newest_first = reader->style == QueueStyle::list_tail;
    stored.push_back(index);
  }
  if (is_newest_first) std::ranges::reverse(stored);
  return stored;
}

}  // namespace

std::vector<std::size_t> messages_deleted_by(const QueueEvent& event, const QueueLog& log) {
  using enum Deletion::Scope;
  ENSURE(event.kind == QueueEvent::Kind::deleted);
  const Deletion& deletion = event.deletion;
  const std::vector<std::size_t> stored = stored_messages(event, log);
  const auto from_start = [&](std::int64_t index) {
    return index < 0 ? index + std::ssize(stored) : index;
  };
  const auto is_hit = [&](const TrackedMessage& message, std::int64_t position) {
    switch (deletion.scope) {
      case named: return event.tag.empty() ? message.body == event.body : message.tag == event.tag;
      case earlier: return sequence_in_tag(message.tag) < sequence_in_tag(event.tag);
      case outside:
        return position < from_start(deletion.first) || position > from_start(deletion.last);
      case held:
        return std::ranges::any_of(message.holds, [&](const auto& hold) {
          return hold.second.event.owner == event.owner;
        });
      case all: break;
    }
    return true;
  };

  std::vector<std::size_t> deleted;
  for (std::int64_t position = 0; const std::size_t index : stored) {
    if (is_hit(log.messages[index], position++)) deleted.push_back(index);
  }
  return deleted;
}

}  // namespace faultline::harness
