// Typed events of the trace: those that programs read, such as the monitors of a simulated run.
//
// Such an event is a struct with its TracePoint `point` and a table `fields` of keys and members. The code that emits it and the
// code that reads it use the same members, so a field that is renamed or removed is an error of compilation, and not a monitor
// that silently sees zero. In the trace it looks like any other event.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "base/check.h"
#include "runtime/trace.h"

namespace faultline {

/// `Member` is an integer, a bool or a std::string_view.
template <class Event, class Member>
struct EventField {
  constexpr EventField(std::string_view field_key, Member Event::* field_member) : key(field_key), member(field_member) {}

  void read(const TraceField& field, Event& event) const {
    if constexpr (std::is_integral_v<Member>) {
      event.*member = static_cast<Member>(field.number);
    } else {
      event.*member = field.text;
    }
  }

  std::string_view key;
  Member Event::* member;
};

template <class Event>
void emit_event(Trace& trace, const Event& event) {
  std::apply([&](const auto&... field) { trace.emit(Event::point, {TraceField(field.key, event.*field.member)...}); },
             Event::fields);
}

/// Returns the event that was passed to emit_event(), if `point` belongs to `Event`. The event's
/// strings point into the strings of `fields`.
template <class Event>
std::optional<Event> read_event(const TracePoint* point, std::span<const TraceField> fields) {
  if (point != &Event::point) return std::nullopt;
  ENSURE(fields.size() == std::tuple_size_v<decltype(Event::fields)>);
  Event event;
  std::size_t next = 0;
  std::apply([&](const auto&... field) { (field.read(fields[next++], event), ...); }, Event::fields);
  return event;
}

}  // namespace faultline
