// Access control. Each znode has its own ACL and inherits nothing from its parent. A connection's
// identities are its address and any credentials that it has authenticated with.
//
//   world:anyone              every client
//   ip:ADDRESS[/BITS]         clients from there
//   digest:USER:HASH          clients that have sent USER:PASSWORD; HASH is
//                             base64(sha1("USER:PASSWORD"))
//   x509:SUBJECT              clients whose certificate has this subject, in the form of RFC 2253
//   auth:                     only in a request: stands for the digest and x509 identities of its
//                             sender
//
// A client controls both the length of an ACL and the number of its own identities. To keep checks
// cheap, both lists are parsed and sorted once. A check then looks up each entry of the shorter
// list in the longer list.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "base/subnet.h"
#include "zookeeper/protocol/records.h"

namespace faultline::zookeeper {

using Identities = std::vector<Id>;

/// One multi or multiRead may check at most this many ACL entries in total. Further operations fail
/// with QuotaExceeded.
inline constexpr std::size_t checked_acl_entries_max = 300'000;
/// Limits the sum of expansion_bytes() in one request. Further operations fail with InvalidACL.
inline constexpr std::size_t acl_expansion_bytes_max = 8 << 20;

/// A connection that has this identity passes every check.
inline Id super_user() { return {"super", ""}; }

/// Returns the identity that the credentials "USER:PASSWORD" prove.
Id digest_identity(std::string_view credentials);

/// The ACL of a znode, with an index of its entries.
class StoredAcl {
 public:
  explicit StoredAcl(Acl entries);
  StoredAcl(const StoredAcl&) = delete;
  StoredAcl& operator=(const StoredAcl&) = delete;

  const Acl& entries() const { return entries_; }
  /// Estimates how much more memory this ACL takes than a typical ACL, which most znodes share.
  std::size_t bytes() const { return bytes_; }

 private:
  friend class AccessCheck;
  struct IdGrant {
    const Id* id;  // `entries_` owns this id.
    std::int32_t permissions;
  };
  struct SubnetGrant {
    Subnet subnet;
    std::int32_t permissions;
  };

  const Acl entries_;
  std::size_t bytes_ = 0;
  std::int32_t of_anyone_ = 0;
  std::vector<IdGrant> of_ids_;  // The grants, sorted by id and without duplicate ids.
  std::vector<SubnetGrant> of_subnets_;
};

/// Checks ACLs for one client.
class AccessCheck {
 public:
  /// `identities` must outlive this object. The list may grow, but must not change otherwise.
  explicit AccessCheck(const Identities& identities) : identities_(identities) {}

  /// Returns whether the ACL grants any of the `permissions` to any of the identities.
  bool permits(const StoredAcl& acl, std::int32_t permissions);

 private:
  void index_identities();
  std::int32_t granted_to_ids(const StoredAcl& acl) const;

  const Identities& identities_;
  /// The sorted identities, which are built when an ACL first needs them.
  std::vector<const Id*> sorted_;
  std::vector<Subnet> hosts_;
  bool is_super_ = false;
};

/// Returns the ACL that a znode gets when a client with these identities requests `asked`.
/// Duplicates are removed, and "auth" entries are expanded. Returns nullopt if the ACL is empty,
/// has an invalid entry, or has more than a thousand entries.
std::optional<Acl> resolve_acl(const Acl& asked, const Identities& identities);

/// Returns an upper bound on the memory needed to expand the "auth" entries of `asked`.
std::size_t expansion_bytes(const Acl& asked, const Identities& identities);

/// Returns the ACL as a client without the ADMIN permission sees it.
Acl without_hashes(Acl acl);

/// Returns the identities as whoAmI shows them.
Identities user_names(Identities identities);

}  // namespace faultline::zookeeper
