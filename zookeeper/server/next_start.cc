#include "zookeeper/server/next_start.h"

#include <fmt/format.h>

#include "quorum/node/voter_names.h"
#include "zookeeper/server/member_files.h"

namespace faultline::zookeeper {

Result<> NextStart::run(const ReadConfig& read) {
  constexpr Duration read_interval = 1s;
  quorum::LookupErrors errors;
  TaskGroup resolving(env_.tasks);
  resolving.spawn("voter names", [&] {
    static_cast<void>(quorum::watch_voter_names(env_, replica_.core(), errors));
  });

  for (;;) {
    if (read) {
      const Result<ServerConfig> settings = read();
      next_ = settings ? std::optional(*settings) : std::nullopt;
    }

    // Without reconfig, a server dials the line in its file, and not the address in the log.
    const ServerConfig& next = next_ ? *next_ : running_;
    std::vector<raft::NodeProblem> names = quorum::unresolved_names(replica_.core(), errors);
    std::erase_if(names, [&](const raft::NodeProblem& name) {
      const auto line = next.members.find(name.node.value());
      return !next.is_reconfig_enabled && line != next.members.end() &&
             !errors.contains(to_string(line->second.address));
    });
    replica_.node().publish_findings(std::move(names));
    TRY(sleep_until(after(env_.clock.now(), read_interval)));
  }
}

std::vector<MemberFinding> NextStart::findings() const {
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
  add_differences(logged, found);
  if (!core.leads()) return found;

  for (const raft::NodeProblem& problem : replica_.node().findings())
    found.push_back({to_string(problem.kind), problem.what, true});
  for (const std::int32_t id : participants) {
    if (core.voters().find(raft::NodeId(id)) == nullptr)
      found.push_back({"participant_without_vote",
                       fmt::format("server {} is a participant, but has no vote", id)});
  }
  return found;
}

void NextStart::add_differences(const Members& logged, std::vector<MemberFinding>& found) const {
  const std::string file = fmt::format("the zoo.cfg of server {}", running_.id);
  if (!next_) {
    // The file may be meant for the next version. The error is left out, because any client can
    // read this text, and it may quote a password.
    found.push_back(
        {"unreadable_settings", "the running program cannot load " + file + " as it is now"});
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
  const bool next_differs = next_ && differs(*next_);
  if (!next_differs && !differs(running_)) return;
  found.push_back(
      {"members_differ",
       fmt::format("{} {} the participants {}, but the ensemble has {}", file,
                   next_differs ? "has" : "had, when the server started,",
                   fmt::join(participants_of((next_differs ? *next_ : running_).members), ", "),
                   fmt::join(participants, ", "))});
}

}  // namespace faultline::zookeeper
