#include "zookeeper/server/next_start.h"

#include <fmt/format.h>

#include <algorithm>

#include "zookeeper/server/member_files.h"
#include "zookeeper/server/peers/member_check.h"

namespace faultline::zookeeper {
namespace {

constexpr Duration check_interval = 1s;

}  // namespace

Result<> NextStart::run(const ReadConfig& read) {
  is_running_ = true;
  TaskGroup checking(env_.tasks);
  checking.spawn("addresses", [this] { static_cast<void>(try_unusual_addresses()); });
  checking.spawn("voter names", [this] {
    static_cast<void>(quorum::watch_names(
        env_, [this] { return quorum::addresses_of(voters_to_dial()); },
        [this](quorum::LookupErrors errors) { lookup_errors_ = std::move(errors); }));
  });

  while (read) {
    const Result<ServerConfig> settings = read();
    next_ = settings ? std::optional(*settings) : std::nullopt;
    TRY(sleep_until(after(env_.clock.now(), check_interval)));
  }
  return sleep_until(no_deadline);
}

/// Without reconfig, a server dials the line in its file, and not the address in the log.
raft::VoterSet NextStart::voters_to_dial() const {
  const ServerConfig& next = next_ ? *next_ : running_;
  const raft::VoterSet& logged = replica_.core().voters();
  std::vector<raft::Voter> voters(logged.begin(), logged.end());
  for (raft::Voter& voter : voters) {
    const auto line = next.members.find(voter.key.node.value());
    if (!next.is_reconfig_enabled && line != next.members.end())
      voter.endpoint = to_string(line->second.address);
  }

  // A rolling restart removes a voter by leaving it out. Its logged name may be long gone, and that
  // does not matter while the file has a majority.
  const auto is_left_out = [&](const raft::Voter& voter) {
    return !next.is_reconfig_enabled && !next.members.contains(voter.key.node.value());
  };
  const auto left_out = static_cast<std::size_t>(std::ranges::count_if(voters, is_left_out));
  if (voters.size() - left_out >= logged.majority()) std::erase_if(voters, is_left_out);
  return raft::VoterSet(std::move(voters));
}

/// Returns the other voters for which the file has another address than /zookeeper/config. That may
/// be this server's own name for the voter, or an outdated address. Only an inquiry can tell.
std::map<std::int32_t, Endpoint> NextStart::unusual_addresses() const {
  const ServerConfig& next = next_ ? *next_ : running_;
  const Members logged = replica_.state().configuration().members;
  // A server that is not at its logged address dials the lines of its file, even with reconfig.
  const bool dials_file = !next.is_reconfig_enabled || replica_.node().has_moved();
  std::map<std::int32_t, Endpoint> addresses;
  for (const auto& [id, line] : next.members) {
    const bool is_dialled = dials_file && id != running_.id &&
                            replica_.core().voters().find(raft::NodeId(id)) != nullptr;
    if (is_dialled && logged.contains(id) && logged.at(id).address != line.address)
      addresses[id] = line.address;
  }
  return addresses;
}

Result<> NextStart::try_unusual_addresses() {
  for (;;) {
    std::map<std::pair<std::int32_t, Endpoint>, std::string> tried;
    for (const auto& [id, address] : unusual_addresses()) {
      const Result<> answered = replica_.node().check_address({raft::NodeId(id), {}}, address);
      tried[{id, address}] = answered ? "" : answered.error().detail;
    }
    tried_ = std::move(tried);
    TRY(sleep_until(after(env_.clock.now(), check_interval)));
  }
}

std::vector<MemberFinding> NextStart::findings(
    const std::vector<std::int32_t>& live_servers) const {
  const raft::Core& core = replica_.core();
  const Members logged = replica_.state().configuration().members;
  if (logged.empty()) return {};

  std::vector<MemberFinding> found;
  const ServerIds participants = participants_of(logged);
  const bool file_counts = !running_.is_reconfig_enabled && participants.size() == 1;
  const ServerIds configured = file_counts ? participants_of(running_.members) : participants;
  if (core.voters().size() == 1 && configured.size() > 1) {
    found.push_back(
        {"sole_voter",
         fmt::format("server {} is the only voter, but the participants are {}",
                     core.voters().begin()->key.node.value(), fmt::join(configured, ", ")),
         true});
  }
  if (admits_without_key(running_)) {
    found.push_back({"unprotected",
                     fmt::format("server {} requires no cluster key, so it takes any process at a "
                                 "server's address for that server",
                                 running_.id)});
  }
  add_differences(logged, found);
  if (is_running_) {
    add_names(live_servers, found);
    add_addresses(live_servers, found);
  }
  if (!core.leads()) return found;

  for (const std::int32_t id : participants) {
    if (core.voters().find(raft::NodeId(id)) == nullptr)
      found.push_back({"participant_without_vote",
                       fmt::format("server {} is a participant, but has no vote", id)});
  }
  return found;
}

void NextStart::add_names(const std::vector<std::int32_t>& live_servers,
                          std::vector<MemberFinding>& found) const {
  // A server that has just started may run only because its peers have dialled it.
  if (!lookup_errors_) {
    found.push_back(
        {"server_not_ready",
         fmt::format("server {} has not resolved the names of its peers yet", running_.id), true});
    return;
  }

  const std::string_view source = running_.is_reconfig_enabled ? "the quorum's log" : "zoo.cfg";
  for (const raft::NodeProblem& name : quorum::unresolved_names(
           raft::NodeId(running_.id), voters_to_dial(), source, *lookup_errors_)) {
    // A name that is gone because its server is down, as on Kubernetes, needs no fix of its own.
    if (std::ranges::count(live_servers, name.node.value()) > 0)
      found.push_back({to_string(name.kind), name.what, true});
  }
}

void NextStart::add_addresses(const std::vector<std::int32_t>& live_servers,
                              std::vector<MemberFinding>& found) const {
  for (const auto& [id, address] : unusual_addresses()) {
    if (std::ranges::count(live_servers, id) == 0) continue;
    const auto tried = tried_.find({id, address});
    if (tried == tried_.end()) {
      found.push_back(
          {"server_not_ready",
           fmt::format("server {} has not tried its address of server {} yet", running_.id, id),
           true});
    } else if (!tried->second.empty()) {
      found.push_back({"stale_address",
                       fmt::format("after a restart, server {} would not find server {} at the "
                                   "address in its zoo.cfg: {}",
                                   running_.id, id, tried->second),
                       true});
    }
  }
}

void NextStart::add_differences(const Members& logged, std::vector<MemberFinding>& found) const {
  const std::string file = fmt::format("the zoo.cfg of server {}", running_.id);
  if (!next_ || (!next_->members.empty() && next_->id != running_.id)) {
    // The error is left out, because any client can read this text, and it may quote a password.
    found.push_back(
        {"unusable_settings",
         fmt::format("server {} would refuse to start with its present zoo.cfg and myid",
                     running_.id),
         true});
  } else if (next_->members.empty() && replica_.core().voters().size() > 1) {
    found.push_back({"no_quorum_in_settings",
                     file + " describes a standalone server, so the server would refuse to start",
                     true});
    return;
  }

  // With reconfig, the files say only how to find the ensemble, and are never rewritten.
  const ServerIds participants = participants_of(logged);
  const auto differs = [&](const ServerConfig& settings) {
    return !settings.is_reconfig_enabled && participants_of(settings.members) != participants;
  };
  const auto compared = [&](std::string_view verb, const ServerConfig& settings) {
    return fmt::format("{} {} the participants {}, but the ensemble has {}", file, verb,
                       fmt::join(participants_of(settings.members), ", "),
                       fmt::join(participants, ", "));
  };
  if (!running_.is_reconfig_enabled && !logged.contains(running_.id)) {
    found.push_back(
        {"not_a_member", fmt::format("server {} is not in /zookeeper/config", running_.id)});
  } else if (next_ && differs(*next_)) {
    found.push_back({"members_differ", compared("has", *next_)});
  } else if (next_ && differs(running_)) {
    found.push_back({"restart_pending", compared("had, when the server started,", running_)});
  }
}

}  // namespace faultline::zookeeper
