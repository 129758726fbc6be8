// The paths of znodes. A client adds its chroot itself, so a server sees whole paths only.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace faultline::zookeeper {

inline constexpr std::string_view root_path = "/";
inline constexpr std::string_view system_path = "/zookeeper";
inline constexpr std::string_view config_path = "/zookeeper/config";
inline constexpr std::string_view quota_path = "/zookeeper/quota";

/// Returns whether a znode can have this path. A valid path is UTF-8, begins with "/", and has no
/// empty, "." or ".." component. Control characters, U+D800 to U+F8FF, and U+FFF0 and above are
/// forbidden.
bool is_valid_path(std::string_view path);

/// Returns "/a" for "/a/b", and "/" for both "/a" and "/". Requires: `path` contains a "/".
inline std::string_view parent_of(std::string_view path) {
  return path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
}
/// Returns "b" for "/a/b".
inline std::string_view last_name_in(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}
inline std::string child_path(std::string_view parent, std::string_view name) {
  return std::string(parent == root_path ? "" : parent).append("/").append(name);
}

}  // namespace faultline::zookeeper
