// A Transaction validates and makes the changes to the tree under one zxid. The checks run in the
// same order as in Apache ZooKeeper 3.9, so that a request with two mistakes gets the same error.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "zookeeper/protocol/messages.h"
#include "zookeeper/tree/acl.h"
#include "zookeeper/tree/data_tree.h"

namespace faultline::zookeeper {

/// A change that fires watches. A znode's own change precedes the `children_changed` of its parent.
struct Change {
  EventType type = EventType::created;
  std::string path;
  /// The ACL of the znode. The znode itself may have been deleted.
  std::shared_ptr<const StoredAcl> acl;
};

class Transaction {
 public:
  /// `time_ms` is the time since 1970. `session` and `identities` belong to the client, if there is
  /// a client. The tree and the identities must outlive this object.
  Transaction(DataTree& tree, Zxid zxid, std::int64_t time_ms, SessionId session,
              const Identities& identities)
      : tree_(tree),
        zxid_(zxid),
        time_ms_(time_ms),
        session_(session),
        identities_(identities),
        access_(identities) {}

  /// Performs a create, delete, setData or setACL. It changes nothing if it fails.
  Reply write(const Operation& operation);
  /// Applies all operations, or none.
  Reply multi(const std::vector<Operation>& operations);

  // --- without any check ---

  /// Requires: the znode exists, and has no children.
  void erase(std::string_view path);
  void erase_ephemerals();
  /// Requires: the znode exists.
  void set(std::string_view path, const Data& data);

  std::vector<Change> take_changes() { return std::move(changes_); }

 private:
  ErrorCode create(const Operation& operation, Reply& reply);
  ErrorCode remove(const Operation& operation);
  ErrorCode set_data(const Operation& operation, Reply& reply);
  ErrorCode set_acl(const Operation& operation, Reply& reply);
  ErrorCode check(const Operation& operation, std::int32_t permissions,
                  std::int32_t Znode::* version);
  bool is_permitted(const Znode& node, std::int32_t permissions);
  std::optional<Acl> resolve(const Acl& asked);
  void put(std::string_view path, std::optional<Znode> node);
  void undo();

  DataTree& tree_;
  const Zxid zxid_;
  const std::int64_t time_ms_;
  const SessionId session_;
  const Identities& identities_;

  AccessCheck access_;
  std::vector<Change> changes_;
  bool is_multi_ = false;
  std::size_t checked_acl_entries_ = 0;
  std::size_t acl_expansion_bytes_ = 0;
  /// The old znodes that a multi has replaced, in order.
  std::vector<std::pair<std::string, std::optional<Znode>>> replaced_;
};

/// Returns the version of a new znode. It is 0, unless buggify begins it near a limit.
std::int32_t first_version();

}  // namespace faultline::zookeeper
