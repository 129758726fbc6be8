// Typed trace events, for readers that are programs, such as the monitors of a simulated run.
//
// A typed event is a struct with a TracePoint `point` and a table `fields` of keys and members. The
// emitting code and the reading code use the same members. So renaming or removing a field causes a
// compile error, instead of a monitor that silently reads zero. In the trace, a typed event looks
// like any other event.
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
  constexpr EventField(std::string_view field_key, Member Event::* field_member)
      : key(field_key), member(field_member) {}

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
  std::apply(
      [&](const auto&... field) {
        trace.emit(Event::point, {TraceField(field.key, event.*field.member)...});
      },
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
  std::apply([&](const auto&... field) { (field.read(fields[next++], event), ...); },
             Event::fields);
  return event;
}

}  // namespace faultline
