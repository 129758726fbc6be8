#include "zookeeper/tree/acl.h"

#include <arpa/inet.h>
#include <nettle/base64.h>
#include <nettle/sha1.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace faultline::zookeeper {
namespace {

constexpr std::size_t acl_entries_max = 1000;
constexpr std::size_t subnet_bytes_max = 64;

struct Subnet {
  std::array<std::uint8_t, 16> address{};
  std::size_t address_bits = 0;
  std::size_t prefix_bits = 0;

  bool contains(const Subnet& host) const {
    for (std::size_t bit = 0; bit < prefix_bits; ++bit) {
      if (((address[bit / 8] ^ host.address[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
    }
    return address_bits == host.address_bits;
  }
};

std::optional<Subnet> parse_subnet(const std::string& text) {
  if (text.size() > subnet_bytes_max) return std::nullopt;
  const std::size_t slash = text.find('/');
  const bool is_v6 = text.find(':') != std::string::npos;
  Subnet subnet;
  if (inet_pton(is_v6 ? AF_INET6 : AF_INET, text.substr(0, slash).c_str(), subnet.address.data()) != 1) return std::nullopt;
  subnet.prefix_bits = subnet.address_bits = is_v6 ? 128 : 32;
  if (slash == std::string::npos) return subnet;
  const char* const end = text.data() + text.size();
  const auto [parsed, error] = std::from_chars(text.data() + slash + 1, end, subnet.prefix_bits);
  return error == std::errc() && parsed == end && subnet.prefix_bits <= subnet.address_bits ? std::optional(subnet)
                                                                                            : std::nullopt;
}

bool is_anyone(const Id& id) { return id.scheme == "world" && id.id == "anyone"; }

bool is_valid(const Id& id) {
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
      if (std::ranges::count(identities, "digest", &Id::scheme) == 0) return std::nullopt;
      for (const Id& identity : identities) {
        if (identity.scheme == "digest") add({entry.permissions, identity});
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
  for (const Id& identity : identities) of_one += identity.scheme == "digest" ? sizeof(AclEntry) + identity.id.size() : 0;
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
