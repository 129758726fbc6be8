#include "zookeeper/tree/acl.h"

#include <nettle/base64.h>
#include <nettle/sha1.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/sort.h"

namespace faultline::zookeeper {
namespace {

constexpr std::size_t acl_entries_max = 1000;

bool is_anyone(const Id& id) { return id.scheme == "world" && id.id == "anyone"; }

bool is_proven(const Id& id) { return id.scheme == "digest" || id.scheme == "x509"; }

bool is_valid(const Id& id) {
  if (id.scheme == "x509") return id.id.find('=') != std::string::npos;
  if (id.scheme == "digest") return std::ranges::count(id.id, ':') == 1 && !id.id.ends_with(':');
  return id.scheme == "ip" ? parse_subnet(id.id).has_value() : is_anyone(id);
}

/// Compares the lengths first, because they decide most comparisons.
bool id_before(const Id* a, const Id* b) {
  if (a->id.size() != b->id.size()) return a->id.size() < b->id.size();
  const int order = a->id.compare(b->id);
  return order != 0 ? order < 0 : a->scheme < b->scheme;
}

std::string user_in(std::string_view digest) {
  return std::string(digest.substr(0, digest.find(':')));
}

}  // namespace

Id digest_identity(std::string_view credentials) {
  sha1_ctx context{};
  sha1_init(&context);
  sha1_update(&context, credentials.size(), as_bytes(credentials).data());
  std::array<std::uint8_t, SHA1_DIGEST_SIZE> hash{};
  sha1_digest(&context, hash.size(), hash.data());
  std::string text(BASE64_ENCODE_RAW_LENGTH(hash.size()), '\0');
  base64_encode_raw(text.data(), hash.size(), hash.data());
  return {"digest", user_in(credentials) + ":" + text};
}

StoredAcl::StoredAcl(Acl entries) : entries_(std::move(entries)) {
  std::vector<IdGrant> grants;
  for (const auto& [permissions, id] : entries_) {
    if (id.scheme != "world") bytes_ += sizeof(AclEntry) + id.id.size();
    if (is_anyone(id)) {
      of_anyone_ |= permissions;
    } else if (id.scheme != "ip") {
      grants.push_back({&id, permissions});
    } else if (const std::optional<Subnet> subnet = parse_subnet(id.id)) {
      of_subnets_.push_back({*subnet, permissions});
    }
  }
  // An ACL takes memory even if it differs from the common ACLs only in its permissions.
  if (entries_.size() > 1) bytes_ += entries_.size() * sizeof(AclEntry);

  sort_range(grants, id_before, &IdGrant::id);
  for (const IdGrant& grant : grants) {
    if (of_ids_.empty() || *of_ids_.back().id != *grant.id) of_ids_.push_back({grant.id, 0});
    of_ids_.back().permissions |= grant.permissions;
  }
}

bool AccessCheck::permits(const StoredAcl& acl, std::int32_t permissions) {
  if ((acl.of_anyone_ & permissions) != 0) return true;
  if (sorted_.size() != identities_.size()) index_identities();
  if (is_super_ || (granted_to_ids(acl) & permissions) != 0) return true;

  for (const Subnet& host : hosts_) {
    for (const StoredAcl::SubnetGrant& grant : acl.of_subnets_) {
      if ((grant.permissions & permissions) != 0 && grant.subnet.contains(host)) return true;
    }
  }
  return false;
}

void AccessCheck::index_identities() {
  sorted_.clear();
  hosts_.clear();
  for (const Id& identity : identities_) {
    sorted_.push_back(&identity);
    const std::optional<Subnet> host =
        identity.scheme == "ip" ? parse_subnet(identity.id) : std::nullopt;
    if (host) hosts_.push_back(*host);
  }
  sort_range(sorted_, id_before);
  is_super_ = std::ranges::count(identities_, super_user()) > 0;
}

/// Returns the permissions that `acl` grants to the client's identities. Iterates over the shorter
/// of the two sorted lists, and searches the longer one.
std::int32_t AccessCheck::granted_to_ids(const StoredAcl& acl) const {
  std::int32_t granted = 0;
  if (acl.of_ids_.size() <= sorted_.size()) {
    for (const StoredAcl::IdGrant& grant : acl.of_ids_) {
      if (std::ranges::binary_search(sorted_, grant.id, id_before)) granted |= grant.permissions;
    }
    return granted;
  }

  for (const Id* const identity : sorted_) {
    const auto grant =
        std::ranges::lower_bound(acl.of_ids_, identity, id_before, &StoredAcl::IdGrant::id);
    if (grant != acl.of_ids_.end() && *grant->id == *identity) granted |= grant->permissions;
  }
  return granted;
}

std::optional<Acl> resolve_acl(const Acl& asked, const Identities& identities) {
  if (asked.empty() || asked.size() > acl_entries_max) return std::nullopt;

  Acl acl;
  using Seen = std::pair<std::int32_t, const Id*>;
  const auto before = [](const Seen& a, const Seen& b) {
    return a.first != b.first ? a.first < b.first : id_before(a.second, b.second);
  };
  std::set<Seen, decltype(before)> seen(before);
  const auto add = [&](std::int32_t permissions, const Id& id) {
    if (seen.emplace(permissions, &id).second) acl.push_back({permissions, id});
  };

  for (const AclEntry& entry : asked) {
    if (entry.id.scheme == "auth") {
      if (std::ranges::none_of(identities, is_proven)) return std::nullopt;
      for (const Id& identity : identities) {
        if (is_proven(identity)) add(entry.permissions, identity);
      }
    } else {
      if (!is_valid(entry.id)) return std::nullopt;
      add(entry.permissions, entry.id);
    }
    if (acl.size() > acl_entries_max) return std::nullopt;
  }
  return acl;
}

std::size_t expansion_bytes(const Acl& asked, const Identities& identities) {
  const auto count =
      std::ranges::count_if(asked, [](const AclEntry& entry) { return entry.id.scheme == "auth"; });
  if (count == 0) return 0;
  std::size_t bytes_per_entry = 0;
  for (const Id& identity : identities)
    bytes_per_entry += is_proven(identity) ? sizeof(AclEntry) + identity.id.size() : 0;
  return static_cast<std::size_t>(count) * bytes_per_entry;
}

Acl without_hashes(Acl acl) {
  for (AclEntry& entry : acl) {
    if (entry.id.scheme == "digest") entry.id.id = user_in(entry.id.id) + ":x";
  }
  return acl;
}

Identities user_names(Identities identities) {
  for (Id& identity : identities) {
    if (identity.scheme == "digest") identity.id = user_in(identity.id);
  }
  return identities;
}

}  // namespace faultline::zookeeper
