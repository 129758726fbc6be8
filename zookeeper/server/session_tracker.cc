#include "zookeeper/server/session_tracker.h"

#include <algorithm>

#include "base/check.h"
#include "zookeeper/catalog/probes.h"

namespace faultline::zookeeper {
namespace {

constexpr TracePoint session_expires{"zookeeper.session_expires", TraceLevel::notice};

// A file has at most 255 lines, each with two host names.
constexpr std::size_t file_bytes_max = std::size_t{256} << 10;

std::string reported_file(const ServerConfig& config) {
  if (config.is_reconfig_enabled || config.members.empty()) return {};
  return to_string(Configuration{config.members});
}

}  // namespace

SessionTracker::SessionTracker(Env& env, const ServerConfig& config, Replica& replica,
                               const DiskBudget& disk)
    : env_(env),
      config_(config),
      replica_(replica),
      disk_(disk),
      started_at_(env.clock.now()),
      own_file_(reported_file(config)),
      last_report_at_(started_at_) {
  replica.node().on_note([this](const raft::ReplicaKey& from, const Slice& bytes) {
    if (const Result<Note> note = from_jute<Note>(bytes)) take(from, *note);
  });
  replica.on_applied([this](const Command&, const Outcome& outcome) {
    if (outcome.session == 0 || !timers_) return;
    outcome.ends_session ? timers_->forget(outcome.session)
                         : timers_->heard(outcome.session, env_.clock.now());
  });
}

std::optional<Time> SessionTracker::lease() const {
  const bool is_the_quorum =
      replica_.core().leads() && replica_.core().voters().size() == 1 && replica_.core().is_voter();
  return is_the_quorum ? env_.clock.now() : lease_;
}

bool SessionTracker::may_have_space(std::int32_t server) const {
  if (!lease_) return true;
  return std::ranges::count(live_servers_, server) > 0 &&
         std::ranges::count(full_servers_, server) == 0;
}

Result<> SessionTracker::run_reports() {
  for (;;) {
    if (const std::optional<raft::ReplicaKey> leader = replica_.core().leader()) {
      last_report_at_ = env_.clock.now();
      Note report{.made_at_ns = last_report_at_.time_since_epoch().count()};
      for (const auto& [session, since] : active_) report.sessions.push_back(session);
      if (!disk_.suffices_for(DiskUse::produced, 0)) report.full_servers = {config_.id};
      report.file = own_file_;
      send(*leader, report);
    }
    TRY(sleep_until(after(env_.clock.now(), config_.round_interval())));
  }
}

void SessionTracker::send(const raft::ReplicaKey& to, const Note& note) {
  to == replica_.core().self() ? take(to, note) : replica_.node().send_note(to, to_jute(note));
}

void SessionTracker::take(const raft::ReplicaKey& from, const Note& note) {
  if (note.is_confirmation) return take_confirmation(note);
  SessionTimers* const running = timers();
  if (running == nullptr) return;
  for (const SessionId session : note.sessions) {
    if (replica_.state().session(session) != nullptr) running->heard(session, env_.clock.now());
  }
  unconfirmed_[from] = note.made_at_ns;
  reported_at_[from.node.value()] = env_.clock.now();
  reported_full_[from.node.value()] = !note.full_servers.empty();
  take_file(from, note.file);
}

void SessionTracker::take_file(const raft::ReplicaKey& from, const std::string& text) {
  const raft::VoterSet& voters = replica_.core().voters();
  std::erase_if(reported_files_, [&](const auto& file) { return !voters.contains(file.first); });
  if (!voters.contains(from) || text.size() > file_bytes_max) return;

  ReportedFile& file = reported_files_[from];
  file.at = env_.clock.now();
  if (file.text == text) return;
  file.text = text;
  const Result<Configuration> parsed = parse_configuration(text);
  file.members = parsed ? parsed->members : Members();
}

MemberFiles SessionTracker::files_of_voters() const {
  MemberFiles files;
  for (const auto& [voter, file] : reported_files_) {
    const bool is_recent = env_.clock.now() <= after(file.at, config_.tick());
    if (is_recent && count_participants(file.members) > 0) files[voter.node.value()] = file.members;
  }
  return files;
}

void SessionTracker::take_confirmation(const Note& confirmation) {
  const Time made_at{Duration(confirmation.made_at_ns)};
  // Ignore a confirmation that is outdated or belongs to a report from this server's previous
  // process.
  if (made_at < lease_.value_or(started_at_) || made_at > last_report_at_) return;
  ENSURE(made_at <= env_.clock.now());
  lease_ = made_at;
  live_servers_ = confirmation.live_servers;
  full_servers_ = confirmation.full_servers;
  std::erase_if(active_, [&](const auto& active) { return active.second < made_at; });
}

/// Returns nullptr unless this server leads.
SessionTimers* SessionTracker::timers() {
  if (!replica_.is_active_leader()) {
    timers_.reset();
    return nullptr;
  }
  if (std::exchange(timers_term_, replica_.core().term()) != replica_.core().term() || !timers_) {
    timers_.emplace(env_.clock.now(), replica_.core().config().election_timeout);
    unconfirmed_.clear();
  }
  return &*timers_;
}

Result<> SessionTracker::run_expiry() {
  for (;;) {
    if (timers() != nullptr) confirm_and_expire();
    TRY(sleep_until(after(env_.clock.now(), config_.round_interval())));
  }
}

void SessionTracker::confirm_and_expire() {
  const raft::Term term = timers_term_;
  const auto reports = std::exchange(unconfirmed_, {});
  const bool still_leads =
      replica_.node().read_index(after(env_.clock.now(), config_.tick())).has_value();
  if (!still_leads || timers() == nullptr || timers_term_ != term) return;

  Note confirmation{.is_confirmation = true};
  std::erase_if(reported_at_, [&](const auto& server) {
    return env_.clock.now() > after(server.second, config_.tick());
  });
  for (const auto& [server, at] : reported_at_) {
    confirmation.live_servers.push_back(server);
    if (reported_full_[server]) confirmation.full_servers.push_back(server);
  }
  for (const auto& [server, made_at_ns] : reports) {
    confirmation.made_at_ns = made_at_ns;
    send(server, confirmation);
  }
  expire();
}

/// Other clients' writes wait until the expirations are applied. So one round deletes about as much
/// data as one session may hold, and leaves the remaining sessions to the next round.
void SessionTracker::expire() {
  ENSURE(replica_.core().leads());
  ENSURE(timers_term_ == replica_.core().term());
  constexpr std::size_t bytes_per_session = 200;
  std::size_t bytes = 0;
  const auto fits = [&](SessionId id) {
    const std::size_t more = bytes_per_session + replica_.state().tree.ephemeral_bytes_of(id);
    if (bytes > 0 && bytes + more > static_cast<std::size_t>(config_.ephemeral_bytes_max))
      return false;
    bytes += more;
    return true;
  };

  std::vector<Command> expiries;
  for (const SessionId id :
       timers_->take_expired(replica_.state().sessions, env_.clock.now(), fits)) {
    const Session& session = replica_.state().sessions.at(id);
    reachable(probes::session_expiring);
    env_.trace.emit(session_expires, {{"session", hex(id)}, {"timeout_ms", session.timeout_ms}});
    expiries.push_back({.kind = Command::Kind::expire, .session = id, .epoch = session.epoch});
  }
  replica_.propose_once(expiries);
}

}  // namespace faultline::zookeeper
