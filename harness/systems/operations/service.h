// Service is what the operator and the clients can do with one kind of cluster: start a server, run
// a command, write and read. The commands call the same code as the real program
// (broker/admin/, and health/ of each server).
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/systems/operations/ledger.h"
#include "harness/systems/operations/site.h"
#include "harness/systems/operations/spec.h"

namespace faultline::harness::operations {

/// The command that the operator runs on a directory before the server's first start.
enum class Preparation : std::uint8_t {
  none,
  found,    // `faultline format` with the first voters. A ZooKeeper server needs no command.
  recover,  // `faultline recover`.
};

class Service {
 public:
  virtual ~Service() = default;

  /// Returns a unit with the member's present settings.
  virtual Unit unit(const Site& site, const Member& member, Preparation preparation) = 0;

  // The commands suspend. An error's detail is what the command would print. A command succeeds if
  // the cluster is already as it should be, so a script may repeat it.

  /// Fails with the first problem that `faultline health` finds.
  virtual Result<> check_health(Env& env, const Site& site) = 0;
  virtual Result<> add_voter(Env& env, const Site& site, std::int32_t id, const Endpoint& at) = 0;
  virtual Result<> remove_voter(Env& env, const Site& site, std::int32_t id) = 0;
  /// Tells the cluster that a voter runs at another address now.
  virtual Result<> move_voter(Env& env, const Site& site, std::int32_t id, const Endpoint& at) = 0;
  /// Moves a running node's data to the others. Fails until that is complete.
  virtual Result<> drain(Env&, const Site&, std::int32_t /*id*/) { return {}; }
  /// Makes the cluster forget a node that has stopped.
  virtual Result<> unregister(Env&, const Site&, std::int32_t /*id*/) { return {}; }
  /// Runs the command once. Most commands are about `subject`.
  virtual Result<> run(Env& env, const Site& site, Command command, const Member& subject) = 0;
  /// Hides the clients' topic from the operator. An administrator gives the right back as soon as a
  /// command names it.
  virtual Result<> revoke_rights(Env&, const Site&) { return {}; }
  /// Returns whether the node's log has told the operator to run Command::elect_unclean.
  virtual bool asks_for_election(const Member&) const { return false; }
  /// Returns the ids of the voters, as a client can list them.
  virtual Result<std::set<std::int32_t>> voters(Env& env, const Site& site) = 0;

  /// Creates, fills, moves or deletes a topic besides the clients' topic, as `random` decides.
  /// Returns what was tried, in words.
  virtual std::string change_topics(Env&, const Site&, RandomStream& /*random*/) { return {}; }

  // --- disks ---

  /// Returns the data directories of a node, as paths on its disk.
  virtual std::vector<std::string> data_directories() const { return {""}; }
  /// Checks what only the content of a node's files can show. Does not suspend.
  virtual void check_files(const Member&) {}
  /// Reports a node that does not free the space of a deleted topic in time. Suspends.
  virtual Result<> check_freed(Env&, const Site&) { return {}; }
  /// Call it when a restore brings deleted topics back.
  virtual void note_restore() {}
  /// Call it when a container has lost its disk.
  virtual void note_emptied(const Member&) {}
  /// Call it when a container's volume has gone to another machine.
  virtual void note_moved(const Member& /*from*/, const Member& /*to*/) {}
  virtual void note_zookeeper_emptied() {}

  // --- clients ---

  /// Creates what the clients write to.
  virtual Result<> prepare(Env&, const Site&) { return {}; }
  /// Returns the names of the things that must each keep accepting writes, such as partitions.
  virtual std::vector<std::string> targets() const = 0;
  /// Writes to one target, one value at a time, until it is cancelled.
  virtual Result<> write(Env& env, const std::vector<Endpoint>& servers, const std::string& target,
                         Ledger& ledger) = 0;
  virtual Result<std::set<std::int64_t>> read_all(Env& env, const Site& site) = 0;
};

/// The arguments outlive the service.
std::unique_ptr<Service> broker_service(Run& run, ErasureMonitor& erasures);
std::unique_ptr<Service> zookeeper_service(Run& run, ErasureMonitor& erasures);
/// Returns the ZooKeeper of a Compose file. `erasures` outlives the unit.
Unit standalone_zookeeper(ErasureMonitor& erasures);

/// The pause between two writes of a client.
inline constexpr Duration write_pause = 250ms;
/// The --timeout of each command.
inline constexpr Duration command_timeout = 3s;

}  // namespace faultline::harness::operations
