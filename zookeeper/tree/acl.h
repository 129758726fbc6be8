// Access control. Each znode has its own list, and inherits none. A connection has identities: its address, and what it has
// proven.
//
//   world:anyone              every client
//   ip:ADDRESS[/BITS]         clients from there
//   digest:USER:HASH          clients that have sent USER:PASSWORD; HASH is base64(sha1("USER:PASSWORD"))
//   x509:SUBJECT              clients whose certificate has this subject, in the form of RFC 2253
//   auth:                     only in a request: stands for the digest and x509 identities of its sender
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "zookeeper/protocol/records.h"

namespace faultline::zookeeper {

using Identities = std::vector<Id>;

/// The entries of all lists that one multi or multiRead may have checked. The operations beyond fail with QuotaExceeded.
inline constexpr std::size_t checked_acl_entries_max = 300'000;
/// The sum of expansion_bytes() in one request. The operations beyond fail with InvalidACL.
inline constexpr std::size_t acl_expansion_bytes_max = 8 << 20;

/// A connection that has this identity passes every check.
inline Id super_user() { return {"super", ""}; }

/// The identity that "USER:PASSWORD" proves.
Id digest_identity(std::string_view credentials);

/// Whether the list gives one of the `permissions` to one of the identities.
bool permits(const Acl& acl, const Identities& identities, std::int32_t permissions);

/// The list that a znode gets when a client with these identities asks for `asked`: without duplicates, and with "auth" replaced.
/// Returns: nothing if it is empty, has an entry that is not valid, or has more than a thousand.
std::optional<Acl> resolve_acl(const Acl& asked, const Identities& identities);

/// The memory that the entries with the scheme "auth" take at most when they are replaced.
std::size_t expansion_bytes(const Acl& asked, const Identities& identities);

/// The list as a client without the ADMIN permission sees it.
Acl without_hashes(Acl acl);

/// The identities as whoAmI shows them.
Identities user_names(Identities identities);

}  // namespace faultline::zookeeper
