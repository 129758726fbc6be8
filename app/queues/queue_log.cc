#include "app/queues/queue_log.h"

#include <algorithm>

#include "app/queues/deletions.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

using Kind = QueueEvent::Kind;

// A program that sends a message back in a loop would otherwise fill the memory.
constexpr std::size_t moves_max = 10'000;

void add_move(TrackedMessage& message, const QueueMove& move) {
  if (message.moves.size() == moves_max) message.moves.erase(message.moves.begin() + moves_max / 2);
  message.moves.push_back(move);
}

}  // namespace

std::size_t QueueLog::add(TrackedMessage message) {
  const std::size_t index = messages.size();
  const TrackedMessage& added = messages.emplace_back(std::move(message));
  if (!added.tag.empty()) by_tag_[added.tag] = index;
  by_body_.emplace(added.body, index);
  for (const std::size_t input : added.inputs) by_input_.emplace(input, index);
  return index;
}

std::string QueueLog::key_of(const QueueMove& move) const {
  return rules.requeues_on_disconnect ? std::to_string(move.connection) + " " + move.event.tag
                                      : move.event.tag;
}

// A task, or a message that the program has sent back, has another body than the input record.
std::vector<std::size_t> QueueLog::messages_in(const QueueEvent& event) const {
  if (const auto found = by_tag_.find(event.tag); found != by_tag_.end()) return {found->second};

  // Of equal messages, the server delivers the first one that waits.
  std::vector<std::size_t> found;
  const auto add_best = [&](const auto& range) {
    const auto waiting = std::find_if(range.first, range.second, [this](const auto& one) {
      return messages[one.second].waiting > 0;
    });
    if (range.first != range.second)
      found.push_back((waiting != range.second ? waiting : range.first)->second);
  };
  add_best(by_body_.equal_range(event.body));
  if (!found.empty()) return found;
  for (const std::size_t input : identity_.input_ids().distinct_in(event.body))
    add_best(by_input_.equal_range(input));
  return found;
}

std::vector<std::size_t> QueueLog::holders_of(const QueueMove& move) const {
  const QueueEvent& event = move.event;
  const auto own = by_hold_.find(key_of(move));
  const auto consumer = configurations.find(event.via);
  const bool acks_all = event.kind == Kind::acknowledged && own != by_hold_.end() &&
                        consumer != configurations.end() && consumer->second.is_cumulative;
  const bool deletes_key = event.is_cumulative && event.tag.empty();

  std::vector<std::size_t> found;
  if (own != by_hold_.end()) found.push_back(own->second);
  if (!acks_all && !deletes_key) return found;
  for (const auto& [key, index] : by_hold_) {
    if (acks_all ? index < own->second : key.starts_with(event.name + " ")) found.push_back(index);
  }
  return found;
}

void QueueLog::note_setting(const QueueMove& move) {
  const QueueEvent& event = move.event;
  if (event.heartbeat > Duration{}) shortest_timeout = std::min(shortest_timeout, event.heartbeat);

  if (event.kind == Kind::declared) declarations.insert_or_assign(event.name, event);
  if (event.kind == Kind::bound) bindings.emplace(event.name, event.subject);
  if (event.kind == Kind::missed) missed = event;
  if ((event.kind == Kind::declared || event.kind == Kind::configured) && missed &&
      (missed->name.empty() || missed->name == event.name))
    missed.reset();
  if (event.kind == Kind::cancelled && subscribers_.erase(move.connection) > 0) {
    has_lost_connection = true;
    const bool has_asked_last = rules.is_polled && last_subscriber_ == move.connection;
    if (subscribers_.empty() || has_asked_last) cancellation = move;
  }
  reclaims = reclaims || event.reclaims;
  if (event.kind == Kind::configured && !event.reclaims) {
    configurations.insert_or_assign(event.name, event);
    if (event.name.empty() && event.limit > 0) prefetch = event.limit;
    if (event.timeout > Duration{} && !event.needs_no_ack) {
      shortest_timeout = std::min(shortest_timeout, event.timeout);
      redelivery_timeout = std::max(redelivery_timeout, event.timeout);
    }
  }
  if (event.kind == Kind::published) {
    destinations.insert_or_assign(event.name, event);
    if (event.is_transient && move.call) transient_publishes.insert(*move.call);
  }
  if (event.kind != Kind::subscribed) return;

  // A script says less about a key than a command does.
  const auto [known, is_new] = subscriptions.try_emplace(event.name, event);
  if (event.style != QueueStyle::script) known->second = event;
  if (event.timeout > Duration{}) blocking_reads.insert_or_assign(move.connection, move);
  queues_read[move.start].insert(event.name);
  if (!event.owner.empty()) reader_names[{move.start, event.name}].insert(event.owner);
  subscribers_.insert(last_subscriber_ = move.connection);
  cancellation.reset();
}

void QueueLog::deliver(TrackedMessage& message, std::size_t index, QueueMove move) {
  QueueEvent& event = move.event;
  const auto consumer = configurations.find(event.via);
  // A consumer that ends with its client, such as an ordered one, leaves the position to the
  // client.
  if (consumer != configurations.end() && consumer->second.needs_no_ack) {
    event.kind = Kind::taken;
    event.verb = consumer->second.verb;
    event.is_transient = consumer->second.is_transient;
  }

  // Redis may move a message from one list of the program to another, or back to its queue.
  // If its queue has it although no copy waits there, a script has moved it back.
  const bool is_of_list = rules.is_polled && message.tag.empty();
  const bool is_back = event.name == message.name && message.waiting == 0;
  const std::size_t moved = std::erase_if(message.holds, [&](const auto& hold) {
    const bool is_over = is_of_list && (is_back || hold.second.event.via == event.name);
    return is_over && by_hold_.erase(hold.first) > 0;
  });
  if (moved == 0 && message.waiting > 0) --message.waiting;
  if (rules.is_polled && inputs_.contains(event.via) && event.via != event.name) {
    event.kind = Kind::requeued;
    ++message.waiting;
  }

  cancellation.reset();
  message.is_confirmed = true;
  message.is_gone = false;
  message.deletion.reset();
  add_move(message, move);
  if (!first_delivery) first_delivery = move.at;
  if (event.kind == Kind::delivered) {
    message.holds.insert_or_assign(key_of(move), move);
    by_hold_[key_of(move)] = index;
  }

  // XREAD goes on from the last id that the program names, and never returns to earlier entries.
  if (event.kind != Kind::read || event.style == QueueStyle::script) return;
  for (std::size_t earlier = index; earlier-- > 0 && !is_acknowledged(messages[earlier]);) {
    if (messages[earlier].name != message.name) continue;
    messages[earlier].is_gone = true;
    add_move(messages[earlier], {move, {Kind::gone, message.name}});
  }
}

void QueueLog::release(TrackedMessage& message, const QueueMove& move) {
  QueueMove own = move;
  const bool is_named = message.holds.contains(key_of(move));
  own.event.is_cumulative = move.event.is_cumulative || !is_named;
  std::erase_if(message.holds, [&](const auto& hold) {
    if (is_named && hold.first != key_of(move)) return false;
    if (hold.second.event.kind == Kind::parked) parking_keys_.insert(hold.second.event.name);
    by_hold_.erase(hold.first);
    return true;
  });
  if (move.event.kind == Kind::requeued || move.event.kind == Kind::released) ++message.waiting;
  add_move(message, own);
}

std::vector<const TrackedMessage*> QueueLog::take(const QueueEvent& event,
                                                  const QueueOrigin& origin) {
  QueueMove move{origin, event};
  move.event.body.clear();
  note_setting(move);

  std::vector<const TrackedMessage*> affected;
  const bool is_sent_back = event.kind == Kind::published && inputs_.contains(event.name);
  if (move.is_delivery() || is_sent_back || event.kind == Kind::parked) {
    for (const std::size_t index : messages_in(event)) {
      TrackedMessage& message = messages[index];
      // A script that is no part of the queue, such as a lock, may return an id too.
      const QueueEvent* reader = subscription_for(message.name);
      if (event.style == QueueStyle::script && (reader == nullptr || reader->style != event.style))
        continue;

      if (event.kind == Kind::parked) {
        if (message.moves.empty() || message.moves.back().event.kind != Kind::taken) continue;
        add_move(message, move);
        message.holds.insert_or_assign(key_of(move), move);
        by_hold_[key_of(move)] = index;
      } else if (is_sent_back) {
        ++message.waiting;
        add_move(message, {origin, {Kind::requeued, event.name, event.verb}});
      } else {
        deliver(message, index, move);
      }
      affected.push_back(&message);
    }
  } else if (event.kind == Kind::deleted) {
    for (const std::size_t index : messages_deleted_by(event, *this))
      messages[index].deletion = move;
  } else if (event.kind >= Kind::acknowledged) {
    for (const std::size_t index : holders_of(move)) {
      release(messages[index], move);
      affected.push_back(&messages[index]);
    }
  }

  if (!affected.empty()) last_move = origin.at;
  if (!affected.empty() || event.kind == Kind::published) last_transfer = origin.at;
  return affected;
}

void QueueLog::end_connection(const QueueOrigin& origin) {
  constexpr const char* verb = "its connection closed";
  connection_ends.emplace(origin.connection, origin.at);
  blocking_reads.erase(origin.connection);
  note_setting({origin, {Kind::cancelled, "", verb}});
  if (!rules.requeues_on_disconnect) return;

  for (TrackedMessage& message : messages) {
    for (const auto& [key, hold] : std::map(message.holds)) {
      if (hold.connection == origin.connection)
        release(message, {origin, {Kind::released, "", verb, hold.event.tag}});
    }
  }
}

bool QueueLog::is_in_question(const TrackedMessage& message) const {
  // A server counts the pending messages of a stream, and not those that were moved to a list.
  const bool is_of_stream = rules.counts_held_messages || !message.tag.empty();
  return message.is_confirmed && (message.waiting > 0 || (is_of_stream && !message.holds.empty()));
}

void QueueLog::note_count(const std::string& name, bool is_empty, Time now) {
  for (TrackedMessage& message : messages) {
    if (message.name != name || !is_in_question(message) || message.is_gone == is_empty) continue;
    message.is_gone = is_empty;
    if (is_empty) add_move(message, {{now}, {Kind::gone, name}});
    if (!is_empty && message.moves.back().event.kind == Kind::gone) message.moves.pop_back();
  }
}

std::vector<QueueMove> QueueLog::parkings() const {
  std::vector<QueueMove> found;
  for (const auto& [tag, index] : by_hold_) {
    const QueueMove& hold = messages[index].holds.at(tag);
    if (hold.event.kind == Kind::parked && parking_keys_.contains(hold.event.name))
      found.push_back(hold);
  }
  return found;
}

void QueueLog::forget_parking(const std::string& tag) {
  TrackedMessage& message = messages[by_hold_.extract(tag).mapped()];
  message.holds.erase(tag);
  std::erase_if(message.moves, [&](const QueueMove& move) {
    return move.event.kind == Kind::parked && move.event.tag == tag;
  });
}

// A hash that the program only fills is its output or its cache, and holds no messages.
bool QueueLog::is_acknowledged(const TrackedMessage& message) const {
  const auto is_held = [this](const auto& hold) {
    return hold.second.event.kind != Kind::parked || parking_keys_.contains(hold.second.event.name);
  };
  return message.is_gone || (message.waiting == 0 && std::ranges::none_of(message.holds, is_held));
}

InputProgress QueueLog::progress(const ProcessTrace& trace) const {
  const auto is_alive = [&](const auto& hold) { return !trace.starts[hold.second.start].ended; };
  InputProgress sum;
  for (const TrackedMessage& message : messages) {
    if (!message.is_confirmed) continue;
    ++sum.queued;
    if (is_acknowledged(message)) ++sum.acknowledged;
    if (is_acknowledged(message) || std::ranges::any_of(message.holds, is_alive)) ++sum.delivered;
  }
  sum.longest_backlog = sum.queued - sum.acknowledged;
  return sum;
}

bool QueueLog::has_renamed_holder(const QueueMove& hold, const ProcessTrace& trace) const {
  const std::optional<Time> ended = trace.starts[hold.start].ended;
  if (!ended || hold.event.owner.empty()) return false;

  bool has_successor = false;
  for (const auto& [reader, names] : reader_names) {
    const auto& [start, queue] = reader;
    if (queue != hold.event.name || trace.starts[start].ended.value_or(no_deadline) <= *ended)
      continue;
    if (names.contains(hold.event.owner)) return false;
    has_successor = has_successor || start > hold.start;
  }
  return has_successor;
}

// The wire does not show to which queues an exchange routes, or which subjects a stream has.
const QueueEvent* QueueLog::subscription_for(const std::string& name) const {
  const auto gets_it = [&](const QueueEvent& one) {
    if (one.style == QueueStyle::broadcast) return matches_subject(one.name, name);
    if (one.style == QueueStyle::script && one.name.starts_with(name + ":")) return true;
    return one.name == name || rules.is_routed(name);
  };
  for (const auto& [key, subscription] : subscriptions) {
    if (gets_it(subscription)) return &subscription;
  }
  return nullptr;
}

bool matches_subject(std::string_view pattern, std::string_view name) {
  const std::vector<std::string_view> wanted = list_items(pattern, ".");
  const std::vector<std::string_view> tokens = list_items(name, ".");
  for (std::size_t index = 0; index < std::min(wanted.size(), tokens.size()); ++index) {
    if (wanted[index] == ">") return true;
    if (wanted[index] != "*" && wanted[index] != tokens[index]) return false;
  }
  return wanted.size() == tokens.size();
}

}  // namespace faultline::harness
