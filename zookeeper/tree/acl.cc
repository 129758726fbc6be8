#include "zookeeper/tree/acl.h"

#include <nettle/base64.h>
#include <nettle/sha1.h>

#include <algorithm>
#include <array>

#include "base/subnet.h"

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

bool matches(const Id& granted, const Id& identity) {
  if (granted.scheme != identity.scheme) return false;
  if (granted.scheme != "ip") return granted.id == identity.id;
  const std::optional<Subnet> subnet = parse_subnet(granted.id);
  const std::optional<Subnet> host = parse_subnet(identity.id);
  return subnet && host && subnet->contains(*host);
}

std::string user_in(std::string_view digest) { return std::string(digest.substr(0, digest.find(':'))); }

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

bool permits(const Acl& acl, const Identities& identities, std::int32_t permissions) {
  for (const AclEntry& entry : acl) {
    if ((entry.permissions & permissions) == 0) continue;
    if (is_anyone(entry.id)) return true;
    if (std::ranges::any_of(identities, [&](const Id& identity) { return matches(entry.id, identity); })) return true;
  }
  return std::ranges::count(identities, super_user()) > 0;
}

std::optional<Acl> resolve_acl(const Acl& asked, const Identities& identities) {
  if (asked.empty() || asked.size() > acl_entries_max) return std::nullopt;
  Acl acl;
  const auto add = [&](const AclEntry& entry) {
    if (std::ranges::find(acl, entry) == acl.end()) acl.push_back(entry);
  };
  for (const AclEntry& entry : asked) {
    if (entry.id.scheme == "auth") {
      if (std::ranges::none_of(identities, is_proven)) return std::nullopt;
      for (const Id& identity : identities) {
        if (is_proven(identity)) add({entry.permissions, identity});
      }
    } else {
      if (!is_valid(entry.id)) return std::nullopt;
      add(entry);
    }
    if (acl.size() > acl_entries_max) return std::nullopt;
  }
  return acl;
}

std::size_t expansion_bytes(const Acl& asked, const Identities& identities) {
  std::size_t of_one = 0;
  for (const Id& identity : identities) of_one += is_proven(identity) ? sizeof(AclEntry) + identity.id.size() : 0;
  const auto count = std::ranges::count_if(asked, [](const AclEntry& entry) { return entry.id.scheme == "auth"; });
  return static_cast<std::size_t>(count) * of_one;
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
