// Sentence: what a checker says, in which the things that it speaks of are kept apart from the words.
//
// A checker knows records, operations, clients and nodes by number. A sentence holds them as what they are, and each view of it
// (a terminal, JSON, a picture) writes them as its reader knows them: by the names that a scenario or a file gave them. Nothing
// has to be searched for in prose.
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

/// What a sentence can speak of. Everything else in it is text.
namespace part {

/// The value of a record, or what an object holds.
struct Value {
  std::int64_t value = 0;
  bool operator==(const Value&) const = default;
};
struct Offset {
  std::int64_t offset = 0;
  bool operator==(const Offset&) const = default;
};
/// An operation of the history that is judged.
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
/// An object of the history, where objects have numbers.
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

using Part = std::variant<std::string, part::Value, part::Offset, part::Operation, part::Process, part::Node, part::Key,
                          part::Instant, part::Number>;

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
  /// A number that stands for itself.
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

  /// Texts and named things in turn: no two texts in a row, and none is empty.
  const std::vector<Part>& parts() const { return parts_; }
  bool empty() const { return parts_.empty(); }
  bool operator==(const Sentence&) const = default;

 private:
  void add(std::string text);
  void add_named(Part part);

  std::vector<Part> parts_;
};

/// A text with a "{}" for each of `Count` arguments; the compiler counts them.
template <std::size_t Count>
class SentencePattern {
 public:
  consteval SentencePattern(const char* text) : text_(text) {  // NOLINT(google-explicit-constructor): written as a plain text
    std::size_t places = 0;
    for (std::size_t at = text_.find("{}"); at != std::string_view::npos; at = text_.find("{}", at + 2)) ++places;
    if (places != Count) throw "a sentence has one {} for each argument";
  }
  std::string_view text() const { return text_; }

 private:
  std::string_view text_;
};

/// `pattern` with the arguments in its places.
Sentence assemble(std::string_view pattern, std::span<const Sentence> arguments);

/// say("{} read value {}", part::Operation{3}, part::Value{17}): arguments are parts, texts, numbers and sentences.
template <class... Arguments>
Sentence say(SentencePattern<sizeof...(Arguments)> pattern, const Arguments&... arguments) {
  return assemble(pattern.text(), std::array<Sentence, sizeof...(Arguments)>{Sentence(arguments)...});
}

/// What a run or a file calls the things that checkers know by number. What is not in it goes by its number.
struct Names {
  std::map<std::int32_t, std::string> processes{};  // "reader-1"; each start of a client is a process of its own
  std::map<std::int32_t, std::string> nodes{};      // "broker-2"
  std::vector<std::string> keys{};                  // by number; an empty one is the only object
  /// The sender of a record, by the value of its record 0; the others count up from it. Record 17 of bulky-0 is "bulky-0#17".
  std::map<std::int64_t, std::string> senders{};
  /// Values that are no numbers, from first_text_value on.
  std::vector<std::string> texts{};

  std::string value(std::int64_t value) const;
  /// The sender of the record with this value; empty if that is not known.
  std::string sender(std::int64_t value) const;
  std::string process(std::int32_t process) const;
  std::string node(std::int32_t node) const;
  std::string key(std::uint32_t key) const;

  bool operator==(const Names&) const = default;
};

/// How many records a sender may have: the values of the next one begin behind them.
inline constexpr std::int64_t values_per_sender = std::int64_t{1} << 32;
/// The value that stands for Names::texts[0]. So far below zero that no test uses it; the least of all numbers is the checkers'
/// nil.
inline constexpr std::int64_t first_text_value = std::numeric_limits<std::int64_t>::min() + 1;

/// "1.203000 s".
std::string seconds_text(Time time);

std::string to_text(const Part& part, const Names& names);
std::string to_text(const Sentence& sentence, const Names& names = {});

}  // namespace faultline::checkers
