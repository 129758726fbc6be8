// GrantedNames caches the names of the resources for which a connection has a particular
// permission. A producer or consumer uses the same few resources in each request, and a cache
// lookup is cheaper than an ACL check.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

namespace faultline {

class GrantedNames {
 public:
  /// Returns whether `name` is cached. First clears the cache if the principal or the ACLs have
  /// changed (ClusterImage::acls_as_of).
  bool contains(std::string_view name, const std::string& principal, std::int64_t acls_as_of) {
    if (acls_as_of == acls_as_of_ && principal == principal_) return names_.contains(name);
    *this = {};
    principal_ = principal;
    acls_as_of_ = acls_as_of;
    return false;
  }

  /// Caches `name`, unless the cache is full. The size is limited because this memory is not
  /// charged to the connection.
  void add(std::string_view name) {
    constexpr std::size_t bytes_max = 8192;
    const std::size_t bytes = 80 + name.size();
    if (bytes_ + bytes > bytes_max) return;
    names_.emplace(name);
    bytes_ += bytes;
  }

 private:
  std::string principal_;
  std::int64_t acls_as_of_ = -1;
  std::set<std::string, std::less<>> names_;
  std::size_t bytes_ = 0;
};

}  // namespace faultline
