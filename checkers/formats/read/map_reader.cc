// Reads events that are EDN or JSON maps. They may follow each other, or be in a vector, a list or
// an array.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <string>
#include <utility>

#include "base/suggest.h"
#include "checkers/formats/convert/initial_values.h"
#include "checkers/formats/read/form_parser.h"
#include "checkers/formats/read/named_processes.h"
#include "checkers/formats/read/readers.h"

namespace faultline::formats {

namespace {

class MapReader final : public EventReader {
 public:
  MapReader(TextInput& input, Notation notation, bool with_header)
      : input_(input), parser_(notation, arena_), notation_(notation), with_header_(with_header) {}

  Result<bool> next(Event& event) override {
    if (with_header_ && header_.is_nil()) TRY(read_header());
    if (!any_ && notation_ == Notation::edn)
      initial_ = initial_values_in_comments(input_.window(), header_arena_);
    if (!TRY(next_form())) return false;
    TRY(read_event(event));
    return true;
  }

  Error error(const Value& where, std::string_view message) const override {
    return input_.error(form_at_ + where.position(), message);
  }
  Value header() const override { return header_; }
  Value initial() const override { return initial_; }

 private:
  // Parses the next form into `form_`, skipping separators and the brackets around the history.
  // Returns false at the end of the history.
  Result<bool> next_form() {
    input_.consume(form_end_);
    form_at_ = form_end_ = 0;
    arena_.clear();

    for (;;) {
      parser_.start(input_.window(), input_.complete());
      const FormParser::Status skipped = parser_.skip();
      if (skipped == FormParser::Status::malformed)
        return input_.error(parser_.position(), parser_.message());

      const bool nothing_left = skipped == FormParser::Status::done && parser_.at_end();
      if (nothing_left && input_.complete()) return end();
      if (nothing_left) {
        input_.consume(parser_.position());
      } else if (skipped == FormParser::Status::done) {
        if (TRY(step_over_bracket())) continue;
        if (after_history_)
          return input_.error(parser_.position(), "something follows the end of the history");
        const FormParser::Status parsed = parse_form();
        if (parsed == FormParser::Status::done) return true;
        if (parsed == FormParser::Status::malformed)
          return input_.error(parser_.position(), parser_.message());
      }

      arena_.clear();
      TRY(input_.grow());
    }
  }

  FormParser::Status parse_form() {
    form_at_ = parser_.position();
    parser_.start(input_.window(), input_.complete(), form_at_);
    const FormParser::Status status = parser_.parse(form_);
    form_end_ = status == FormParser::Status::done ? parser_.position() : 0;
    return status;
  }

  Result<bool> end() const {
    if (closing_ != 0 && !after_history_) {
      return input_.error(
          parser_.position(),
          fmt::format("the file ends before the '{}' of the history; is it cut off?", closing_));
    }
    return false;
  }

  // Consumes the next character if it is one of the optional brackets around the whole history.
  // Returns whether it did.
  Result<bool> step_over_bracket() {
    const char c = parser_.peek();
    const bool opens = c == '[' || (c == '(' && notation_ == Notation::edn);
    if (opens && closing_ == 0 && !with_header_ && !any_) {
      closing_ = c == '[' ? ']' : ')';
    } else if (closing_ != 0 && c == closing_ && !after_history_) {
      after_history_ = true;
    } else {
      return false;
    }
    input_.consume(parser_.position() + 1);
    return true;
  }

  Result<> read_header() {
    if (!TRY(next_form())) {
      return input_.error(
          0,
          R"(the file is empty; the first line must be {"format":"faultline-history","version":1,...})");
    }

    if (form_.find("format").text() != "faultline-history")
      return error(form_.find("format"), R"(expected "format":"faultline-history")");
    const Value version = form_.find("version");
    if (!version.is_integer() || version.integer() != 1)
      return error(version, "expected \"version\":1");
    TRY(refuse_misspelt_header_keys());

    header_ = header_arena_.deep_copy(form_);
    initial_ = header_.find("initial");
    return {};
  }

  Result<> read_event(Event& event) {
    any_ = true;
    event = {};
    // A Clojure record, such as #jepsen.history.Op{...} or #knossos.op.Op{...}, is read as a plain
    // map.
    Value map = form_;
    if (map.kind() == Kind::tagged) map = map.items()[1];
    if (!map.is_map()) return error(form_, fmt::format("expected an event, {}", map_hint()));
    event.fields = map;

    bool has_type = false;
    const std::span<const Value> entries = map.items();
    for (std::size_t i = 0; i < entries.size(); i += 2)
      TRY(read_field(entries[i].text(), entries[i], entries[i + 1], event, has_type));
    if (!has_type)
      return error(form_, "\"type\" is missing: an event has one of invoke, ok, fail, info");
    TRY(refuse_repeated_fields(entries));
    return read_process(map.find("process"), event);
  }

  std::string_view map_hint() const {
    return notation_ == Notation::edn
               ? "a map like {:process 0, :type :invoke, :f :read, :value nil}"
               : R"(an object like {"process":0,"type":"invoke","f":"read","value":null})";
  }

  Result<> read_field(std::string_view name, const Value& key, const Value& value, Event& event,
                      bool& has_type) {
    if (name == "type") {
      TRY(read_type(value, event));
      has_type = true;
    } else if (name == "f") {
      if (!value.is_name() && !value.is_nil()) return error(value, "\"f\" must be a name");
      event.f = value.text();
    } else if (name == "value") {
      event.value = value;
    } else if (name == "index") {
      TRY(read_index(value, event));
    } else if (name == "time") {
      if (!value.is_integer() && !value.is_nil())
        return error(value, "\"time\" must be an integer (nanoseconds)");
      if (value.is_integer()) event.time = value.integer();
    } else if (name == "key") {
      event.key = value;
    } else if (name == "error") {
      event.error = value;
    } else if (!key.is_name()) {
      return error(key, "the fields of an event must have names");
    }
    return {};
  }

  Result<> read_type(const Value& value, Event& event) const {
    for (const EventType type :
         {EventType::invoke, EventType::ok, EventType::fail, EventType::info}) {
      if (value.is_name() && value.text() == to_string(type)) {
        event.type = type;
        return {};
      }
    }
    return error(value, R"("type" must be "invoke", "ok", "fail" or "info")");
  }

  Result<> read_process(const Value& id, Event& event) {
    if (id.is_nil()) return {};
    if (!id.is_integer() && !id.is_name())
      return error(id, "\"process\" must be an integer or a name");
    return processes_.identify(id, event, *this);
  }

  // A checker would see only one of the two values.
  Result<> refuse_repeated_fields(std::span<const Value> entries) const {
    constexpr std::array<std::string_view, 5> checked{"type", "process", "f", "value", "key"};
    std::array<bool, checked.size()> is_seen{};
    for (std::size_t i = 0; i < entries.size(); i += 2) {
      const auto* const field = std::ranges::find(checked, entries[i].text());
      if (field == checked.end()) continue;
      if (std::exchange(is_seen[static_cast<std::size_t>(field - checked.begin())], true))
        return error(entries[i], fmt::format("\"{}\" is in this event twice", *field));
    }
    return {};
  }

  // Other tools may add keys of their own, but a misspelt one would change the verdict.
  Result<> refuse_misspelt_header_keys() const {
    static constexpr auto known = std::to_array<std::string_view>(
        {"format", "version", "model", "initial", "partitions", "clients", "senders", "guarantees",
         "objects", "zookeeper", "shares", "recreated"});
    for (std::size_t i = 0; i < form_.items().size(); i += 2) {
      const Value& key = form_.items()[i];
      if (std::ranges::contains(known, key.text())) continue;
      if (const std::string_view meant = closest_word(key.text(), known); !meant.empty())
        return error(key,
                     fmt::format(R"(unknown key "{}"; did you mean "{}"?)", key.text(), meant));
    }
    return {};
  }

  // The file defines the order of events, and an explicit index must agree with that order. The
  // reader checks this so that the converters do not have to.
  Result<> read_index(const Value& value, Event& event) {
    if (value.is_nil()) return {};
    if (!value.is_integer()) return error(value, "\"index\" must be an integer");
    if (value.integer() <= last_index_) {
      return error(value, index_problem(value.integer()));
    }

    if (!first_index_ || value.integer() - 1 != last_index_) run_begin_ = value.integer();
    if (!first_index_) first_index_ = value.integer();
    last_index_ = value.integer();
    event.index = last_index_;
    return {};
  }

  // Returns the error message for an index that does not increase. Sorting is not a safe fix: if
  // each process counts its own indices, it would invent a real-time order that affects the
  // verdict.
  std::string index_problem(std::int64_t index) const {
    if (index == first_index_ || index >= run_begin_) {
      return fmt::format(
          "index {} is used twice, so the indices do not order all events: does each process count "
          "its own? Remove them if the lines are in the order of time; else give each process a "
          "file with times, and --merge these",
          index);
    }
    return fmt::format(
        "index {} comes after index {}; the lines must be in the order in which the events "
        "happened. An index tells that order only if all processes share one counter; if each "
        "counts its own, remove the indices",
        index, last_index_);
  }

  TextInput& input_;
  Arena arena_;
  Arena header_arena_;
  FormParser parser_;
  const Notation notation_;
  const bool with_header_;
  NamedProcesses processes_;
  Value header_;
  Value initial_;
  Value form_;
  std::size_t form_at_ = 0;   // The start position of the current form in the window.
  std::size_t form_end_ = 0;  // The end position of the current form in the window.
  char closing_ = 0;          // The closing bracket of the history, or 0 if there is none.
  bool after_history_ = false;
  bool any_ = false;  // Whether any event has been read.
  std::optional<std::int64_t> first_index_;
  std::int64_t run_begin_ = 0;  // All indices from this value to last_index_ have been used.
  std::int64_t last_index_ = std::numeric_limits<std::int64_t>::min();
};

}  // namespace

std::unique_ptr<EventReader> make_map_reader(TextInput& input, bool json, bool with_header) {
  return std::make_unique<MapReader>(input, json ? Notation::json : Notation::edn, with_header);
}

}  // namespace faultline::formats
