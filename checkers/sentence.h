// A `Sentence` is a checker's message. It stores references to values, operations and nodes
// separately from the surrounding words.
//
// Checkers identify records, operations, clients and nodes by number, and a `Sentence` stores these
// numbers as typed parts. Each output format (terminal, JSON, picture) can then substitute the
// names from the scenario or history file, without parsing any prose.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/time.h"

namespace faultline::checkers {

/// The things that a sentence can refer to. Everything else in a sentence is text.
namespace part {

/// The value of a record or of an object.
struct Value {
  std::int64_t value = 0;
  bool operator==(const Value&) const = default;
};
struct Offset {
  std::int64_t offset = 0;
  bool operator==(const Offset&) const = default;
};
/// An operation of the history that is being checked.
struct Operation {
  std::uint32_t index = 0;
  bool operator==(const Operation&) const = default;
};
/// A client that does operations.
struct Process {
  std::int32_t process = 0;
  bool operator==(const Process&) const = default;
};
/// A server, by its node id.
struct Node {
  std::int32_t node = 0;
  bool operator==(const Node&) const = default;
};
/// An object in the history, identified by its number.
struct Key {
  std::uint32_t key = 0;
  bool operator==(const Key&) const = default;
};
struct Instant {
  Time at{};
  bool operator==(const Instant&) const = default;
};
/// Any other number: an epoch, a term, a sequence, a count.
struct Number {
  std::int64_t number = 0;
  bool operator==(const Number&) const = default;
};

}  // namespace part

using Part = std::variant<std::string, part::Value, part::Offset, part::Operation, part::Process,
                          part::Node, part::Key, part::Instant, part::Number>;

template <class T, class Variant>
inline constexpr bool is_one_of = false;
template <class T, class... Each>
inline constexpr bool is_one_of<T, std::variant<Each...>> = (std::same_as<T, Each> || ...);
template <class T>
concept NamedPart = is_one_of<T, Part> && !std::same_as<T, std::string>;

class Sentence {
 public:
  Sentence() = default;
  Sentence(std::string text);
  Sentence(std::string_view text);
  Sentence(const char* text);
  template <NamedPart P>
  Sentence(P part) {
    add_named(Part(std::in_place_type<P>, part));
  }
  /// Wraps a plain number, which is printed as is.
  template <std::integral I>
  explicit Sentence(I number) : Sentence(part::Number{static_cast<std::int64_t>(number)}) {}

  // These are not inline, because hundreds of calls of say() would each compile them again.
  Sentence(const Sentence& other);
  Sentence(Sentence&& other) noexcept;
  Sentence& operator=(const Sentence& other);
  Sentence& operator=(Sentence&& other) noexcept;
  ~Sentence();

  Sentence& operator+=(const Sentence& more);
  friend Sentence operator+(Sentence first, const Sentence& second) { return first += second; }

  /// Returns the parts in order. Text parts are never empty and never adjacent.
  const std::vector<Part>& parts() const { return parts_; }
  bool empty() const { return parts_.empty(); }
  bool operator==(const Sentence&) const = default;

 private:
  void add(std::string text);
  void add_named(Part part);

  std::vector<Part> parts_;
};

/// A format string with one "{}" for each of `Count` arguments. The compiler checks the count.
template <std::size_t Count>
class SentencePattern {
 public:
  consteval SentencePattern(const char* text)
      : text_(text) {  // NOLINT(google-explicit-constructor): written as a plain text
    std::size_t placeholders = 0;
    for (std::size_t at = text_.find("{}"); at != std::string_view::npos;
         at = text_.find("{}", at + 2))
      ++placeholders;
    if (placeholders != Count) throw "a sentence has one {} for each argument";
  }
  std::string_view text() const { return text_; }

 private:
  std::string_view text_;
};

/// Returns `pattern` with its placeholders replaced by the arguments.
Sentence assemble(std::string_view pattern, std::span<const Sentence> arguments);

/// Builds a sentence, as in say("{} read value {}", part::Operation{3}, part::Value{17}). The
/// arguments may be parts, strings, numbers or other sentences.
template <class... Arguments>
Sentence say(SentencePattern<sizeof...(Arguments)> pattern, const Arguments&... arguments) {
  return assemble(pattern.text(),
                  std::array<Sentence, sizeof...(Arguments)>{Sentence(arguments)...});
}

/// Maps the numbers that checkers use to the names from a run or a file. A number without a name is
/// printed as is.
struct Names {
  /// The name of each process, such as "reader-1". Each start of a client is a separate process.
  std::map<std::int32_t, std::string> processes{};
  std::map<std::int32_t, std::string> nodes{};  // "broker-2"
  /// The key names, indexed by key number. An empty name means the history's only object.
  std::vector<std::string> keys{};
  /// The names of senders, keyed by the value of each sender's record 0. The values of its other
  /// records count up from there. Record 17 of bulky-0 is "bulky-0#17".
  std::map<std::int64_t, std::string> senders{};
  /// The values that are not numbers. Their codes start at first_text_value.
  std::vector<std::string> texts{};

  std::string value(std::int64_t value) const;
  /// The sender of the record with this value; empty if that is not known.
  std::string sender(std::int64_t value) const;
  std::string process(std::int32_t process) const;
  std::string node(std::int32_t node) const;
  std::string key(std::uint32_t key) const;

  bool operator==(const Names&) const = default;
};

/// The maximum number of records per sender. The next sender's values begin after this range.
inline constexpr std::int64_t values_per_sender = std::int64_t{1} << 32;
/// The code of Names::texts[0]. No test uses such a low value. INT64_MIN itself is reserved for the
/// checkers' nil.
inline constexpr std::int64_t first_text_value = std::numeric_limits<std::int64_t>::min() + 1;

/// Returns text such as "1.203000 s".
std::string seconds_text(Time time);

std::string to_text(const Part& part, const Names& names);
std::string to_text(const Sentence& sentence, const Names& names = {});

}  // namespace faultline::checkers
