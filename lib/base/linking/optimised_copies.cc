// Gives cold code optimised copies of the standard library's most common functions.
//
// Hot code inlines these functions, and so leaves no copy for the linker to prefer
// (cmake/Component.cmake). Cold code would call its own copies, in which a string's constructor
// alone makes thirty further calls. Nothing is inlined into the `optnone` functions below, so this
// hot source gets an optimised copy of each function that they call. No code calls them.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "base/topic_partition.h"

#ifdef __clang__

namespace faultline::optimised_copies {

template <class... Values>
[[clang::optnone]] void use(const Values&...) {}

template <class Text>
[[clang::optnone]] void read_text(Text& text, const Text& other, std::string_view view) {
  use(Text(), Text(other), Text(std::move(text)), Text("a"), Text("a", 1), Text(view));
  use(other.size(), other.empty(), other.data(), other.begin(), other.end(), other[0]);
  use(other.front(), other.back(), other.substr(1), other.find('a'), other.find(view));
  use(other.rfind('a'), other.starts_with(view), other.starts_with("a"), other.starts_with('a'));
  use(other.ends_with(view), other.ends_with("a"), other.contains(view), other.contains('a'));
  use(other == view, other == "a", other <=> view, view <=> other);
}

[[clang::optnone]] void change_text(std::string& text, const std::string& other,
                                    std::string_view view) {
  const auto made = [] { return std::string(); };
  use(text == other, text <=> other, text[0], text.begin(), text.end());
  use(text = other, text = made(), text = view, text = "a");
  use(text += other, text += view, text += "a", text += 'a');
  use(text.append(other), text.append(view), text.append("a"), text.append("a", 1));
  use(other + other, other + "a", "a" + other, other + made(), made() + other, made() + made());
  use(made() + "a", made() + 'a', "a" + made());
  use(std::to_string(1), std::to_string(1U), std::to_string(1L), std::to_string(1UL));
  text.push_back('a');
  text.clear();
}

template <class T>
[[clang::optnone]] void change_containers(std::vector<T>& list, std::set<T>& set,
                                          std::optional<T>& maybe, const T& value) {
  use(std::vector<T>(), std::vector<T>(list));
  use(std::vector<T>(std::move(list)));
  list.clear();
  list.push_back(value);
  list.push_back(T());
  use(list.size(), list.empty(), list[0], list.back(), list.begin(), list.end());
  use(std::as_const(list)[0], std::as_const(list).begin(), std::as_const(list).end());
  use(std::set<T>(), set.insert(value), set.contains(value), set.erase(value));
  use(std::optional<T>(), std::optional<T>(value), std::optional<T>(maybe), maybe = value);
  use(static_cast<bool>(maybe), maybe.has_value(), *maybe, *std::as_const(maybe));
  use(std::min(value, value), std::max(value, value));
}

template <class Map>
[[clang::optnone]] void change_map(Map& map, const std::string& key) {
  use(Map(), Map(map), map[key], map.find(key), map.contains(key), map.begin(), map.end());
  use(std::as_const(map).find(key), std::as_const(map).begin(), std::as_const(map).end());
}

[[clang::optnone]] void count_time(Time& time, Duration& span) {
  use(time - time, time + span, time - span, time <=> time, time == time, time += span);
  use(span + span, span - span, span <=> span, span == span, span += span, span / span);
  use(Duration(std::chrono::milliseconds(1)), Duration(std::chrono::seconds(1)), after(time, span));
  use(std::min(time, time), std::max(time, time), std::min(span, span), std::max(span, span));
}

template void read_text(std::string&, const std::string&, std::string_view);
template void read_text(std::string_view&, const std::string_view&, std::string_view);
template void change_map(std::map<std::string, std::string>&, const std::string&);
template void change_map(std::map<std::string, std::string, std::less<>>&, const std::string&);

template <class... Types>
[[clang::optnone]] void change_containers_of() {
  use(&change_containers<Types>...);
}
template void change_containers_of<char, std::int32_t, std::int64_t, std::size_t, std::string,
                                   std::string_view, TopicPartition>();

}  // namespace faultline::optimised_copies

#endif
