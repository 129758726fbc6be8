// The precompiled header for hot code. It is also the first part of cold.h and test.h. See
// cmake/Compile.cmake.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <charconv>
#include <chrono>
#include <cmath>
#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <exception>
#include <functional>
#include <initializer_list>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <numeric>
#include <optional>
#include <queue>
#include <ranges>
#include <set>
#include <span>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <tuple>
#include <type_traits>
#include <typeinfo>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

// No code calls the functions of this namespace. They make the compiler instantiate common
// templates once, in the precompiled header, and not again in each unit.
namespace faultline_precompiled {

template <class T>
void use_vector(std::vector<T>& a, const std::vector<T>& b) {
  a = b;
  a = std::vector<T>(b.begin(), b.end());
  a.push_back(b.front());
  a.push_back(T());
  a.insert(a.end(), b.begin(), b.end());
  a.erase(std::find(a.begin(), a.end(), b.back()));
  a.reserve(1);
  a.resize(a == b ? 1 : 2);
  std::sort(a.begin(), a.end());
}

template <class T>
void use_containers(const T& value = T()) {
  std::vector<T> vector;
  use_vector(vector, {value});
  std::set<T> set;
  set = std::set<T>(set);
  set.insert(value);
  set.erase(value);
  std::optional<T> optional;
  optional = std::optional<T>(optional);
  optional = optional.value_or(value);
  static_cast<void>(fmt::format("{} {}", value, fmt::join(std::span<const T>(vector), ", ")));
}

inline void use_standard_library(std::string& text, std::string_view view,
                                 std::map<std::string, std::string>& map,
                                 std::function<void()>& function, std::chrono::nanoseconds time) {
  use_containers<std::string>();
  use_containers<std::uint8_t>();
  use_containers<std::int32_t>();
  use_containers<std::uint32_t>();
  use_containers<std::int64_t>();
  use_containers<std::uint64_t>();
  text =
      "a" + std::string(view) + "b" + text + 'c' + std::to_string(text.find(view)) + text.substr(1);
  text.append(view).insert(0, text).erase(1).resize(2);
  text = fmt::format("{} {} {} {} {} {}", view, "a", 1.0, true, 'c', std::int16_t{});
  map[text] = map.begin()->second;
  map = std::map<std::string, std::string>(map);
  function = std::function<void()>(function);
  time += std::chrono::seconds(1) + std::chrono::milliseconds(1) + std::chrono::microseconds(1) +
          std::chrono::minutes(1);
}

}  // namespace faultline_precompiled
