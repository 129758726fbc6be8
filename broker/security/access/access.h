// Access: decides what the sender of one request may do. It combines the node's authorizer, the
// node's current ACLs and the sender's identity, and logs each refusal.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/pause.h"
#include "broker/metadata/image.h"
#include "broker/security/acl/authorizer.h"
#include "runtime/trace.h"

namespace faultline::access {

using acl::Operation;
using acl::ResourceType;

class Access {
 public:
  /// `authorizer` is nullptr if the sender may do everything. `pause` lets other clients run
  /// between the elements of a large request. All arguments outlive this object.
  Access(const acl::Authorizer* authorizer, const metadata::ClusterImage& image,
         acl::Requester requester, Trace& trace, Pause pause)
      : authorizer_(authorizer != nullptr && authorizer->is_super_user(requester.principal)
                        ? nullptr
                        : authorizer),
        image_(image),
        requester_(requester),
        trace_(trace),
        pause_(pause) {}

  /// Returns whether the sender passes every check. All checks below require that this is false.
  bool is_unrestricted() const { return authorizer_ == nullptr; }

  /// Returns whether the operation is allowed, without logging a denial. Use this to filter a
  /// listing, or to find out which of two rights the sender has.
  bool allows(Operation operation, ResourceType type, std::string_view name) const;
  bool allows_on_cluster(Operation operation) const {
    return allows(operation, ResourceType::cluster, acl::cluster_name);
  }
  bool allows_some(Operation operation, ResourceType type) const;

  /// Checks the operation, and logs it if it is denied. Errors: TOPIC_, GROUP_, CLUSTER_ or
  /// TRANSACTIONAL_ID_AUTHORIZATION_FAILED.
  Outcome<> require(Operation operation, ResourceType type, std::string_view name) const;
  Outcome<> require_on_cluster(Operation operation) const {
    return require(operation, ResourceType::cluster, acl::cluster_name);
  }
  /// Checks access to the topic with this `id` or, if the id is zero, with this `name`. An unknown
  /// id is refused here. Otherwise the topic could appear before the handler looks it up, and
  /// escape the check. Errors: TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_ID.
  Outcome<> require_on_topic(Operation operation, std::string_view name, const Uuid& id) const;

  /// Clears the bits of forbidden operations in an authorized-operations field (KIP-430). Leaves
  /// the field unchanged if the client did not request it.
  void restrict(std::int32_t& operations, ResourceType type, std::string_view name) const;

  /// The image may change during pause().
  const metadata::ClusterImage& image() const { return image_; }
  void pause() const { pause_(); }

 private:
  const acl::Authorizer* authorizer_;
  const metadata::ClusterImage& image_;
  acl::Requester requester_;
  Trace& trace_;
  Pause pause_;
};

}  // namespace faultline::access
