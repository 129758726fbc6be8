#include "quorum/node/node.h"

#include <algorithm>
#include <utility>

#include "base/bug.h"
#include "base/check.h"
#include "quorum/catalog/bugs.h"
#include "quorum/node/trace_points.h"
#include "quorum/node/waiters.h"

namespace faultline::quorum {
namespace {

constexpr TracePoint node_failed{"quorum.failed", TraceLevel::error};
constexpr TracePoint invariant_broken{"quorum.invariant_broken", TraceLevel::error};

StoreOptions store_options(const NodeConfig& config) {
  StoreOptions options;
  options.directory = config.directory;
  options.self = config.self;
  options.io_timeout = config.io_timeout;
  options.piece_bytes = config.piece_bytes;
  options.has_peers = std::ranges::any_of(
      config.bootstrap, [&](const auto& node) { return node.first != config.self.node; });
  return options;
}

NodeConfig with_bootstrap(NodeConfig config) {
  config.raft.bootstrap.clear();
  for (const auto& [node, endpoint] : config.bootstrap) config.raft.bootstrap.push_back(node);
  return config;
}

TransportOptions transport_options(const NodeConfig& config) {
  const raft::Config& raft = config.raft;
  // The `silence` timeout is longer than an election, and shorter than the time for which a leader
  // serves a silent observer. An unreachable node is retried a few times per election timeout, so
  // that its return is noticed before another election begins.
  return {.cluster_id = config.cluster_id,
          .self = config.self,
          .silence = 3 * raft.election_timeout,
          .connect_timeout = 2 * raft.election_timeout,
          .backoff = {.min = raft.heartbeat_interval / 2, .max = raft.election_timeout / 2}};
}

bool anything(const raft::Writes& writes) {
  return writes.sequence != 0 || writes.chunk || writes.discard_to || writes.commit;
}

}  // namespace

raft::Incarnation new_incarnation(Env& env) {
  RandomStream random = env.random.stream("quorum incarnation");
  const std::uint64_t high = random.next();
  return raft::Incarnation::of(high, random.next());
}

Result<> Node::format(Env& env, const NodeConfig& config, const raft::VoterSet& voters,
                      const Slice& snapshot) {
  raft::Recovered first = voters.empty() ? raft::Recovered{} : raft::Recovered::bootstrap(voters);
  if (!snapshot.empty()) {
    first.snapshot = {
        .last = first.entries.at(0).at, .voters = voters, .size_bytes = snapshot.size()};
    first.entries.clear();
  }
  return Store::format(env, store_options(config), first, snapshot);
}

Result<std::unique_ptr<Node>> Node::open(Env& env, NodeConfig config, StateMachine& machine) {
  TRY(config.raft.validate());
  if (!config.self.directory.known())
    return Error(Errc::invalid_argument, "a node of the quorum needs a directory id");
  Store::Opened opened = TRY(Store::open(env, store_options(config)));
  config.raft.incarnation = new_incarnation(env);
  OwnAddress own_address = TRY(OwnAddress::open(env, config));
  std::unique_ptr<Node> node(new Node(env, with_bootstrap(std::move(config)), machine,
                                      std::move(opened), std::move(own_address)));
  node->update_process();
  node->carry_out(node->core_.start());
  return node;
}

Node::Node(Env& env, NodeConfig config, StateMachine& machine, Store::Opened opened,
           OwnAddress own_address)
    : env_(env),
      config_(std::move(config)),
      machine_(machine),
      store_(std::move(opened.store)),
      core_(config_.raft, config_.self, std::move(opened.recovered), env.random.stream("quorum"),
            env.clock.now()),
      own_address_(std::move(own_address)),
      authenticator_(env, config_.self.node.value(), config_.key, config_.dial),
      transport_(
          env, transport_options(config_), authenticator_,
          {.deliver = [this](ClusterMessage message) { received(std::move(message)); },
           .locate =
               [this](raft::NodeId node) { return endpoint_of(node, transport_.missed(node)); },
           .history = [this] { return core_.history(); },
           .process = [this]() -> const raft::Process& { return process_; },
           .admit = std::bind_front(&Node::admit, this),
           .refused_by = std::bind_front(&Node::refused_by, this),
           .reached_at = std::bind_front(&Node::reached_at, this),
           .met_other_cluster =
               [this](const ClusterMessage& message, const Origin& origin) {
                 met_other_history(message, origin, raft::Divergence::founding);
               },
           .link_lost = [this](raft::NodeId node) { link_lost(node); }}),
      tasks_(env.tasks) {
  process_.incarnation = config_.raft.incarnation;
  process_.listeners = own_address_.listeners();
  store_->on_durable([this](std::uint64_t sequence) {
    persisted_ = sequence;
    step(raft::Persisted{sequence});
    durable_.notify_all();
  });
  store_->on_failed([this](const Error& error) { fail(error); });
}

Node::~Node() {
  // The store may be in the middle of a write, and is destroyed after the members that its
  // callbacks use.
  store_->on_durable({});
  store_->on_failed({});
}

Result<> Node::run() {
  tasks_.spawn("quorum applier", [this] { apply_committed(); });
  tasks_.spawn("quorum histories", [this] { compare_histories(); });
  tasks_.spawn("quorum own address", [this] { static_cast<void>(find_own_address()); });
  tasks_.spawn("quorum addresses", [this] { static_cast<void>(watch_addresses()); });
  tick();
  tasks_.cancel();
  tasks_.join();
  return *ended_;
}

void Node::tick() {
  while (!ended_) {
    const Time due = core_.next_deadline();
    if (env_.clock.now() >= due) {
      step(raft::Tick{});
      continue;
    }
    // The deadline usually moves later during the wait. In that case the fiber is not woken, and
    // checks again when the wait times out.
    ticks_at_ = due;
    const Result<> woken = ticker_.wait(due);
    ticks_at_ = no_deadline;
    if (!woken && woken.error() == Errc::cancelled) fail(woken.error());
  }
}

void Node::serve(Stream& stream, const Slice& first_frame, const NextFrame& next) {
  if (!ended_) transport_.serve(stream, first_frame, next);
}

void Node::received(ClusterMessage received) {
  bool is_from_member = false;
  if (const auto known = admitted_.find(received.message.from.node); known != admitted_.end()) {
    is_from_member = known->second.is_at_address;
    if (received.process) {
      known->second.process = *received.process;
      addresses_changed_.notify_all();
    }
    received.process = known->second.process;
  }
  report_duplicate(received.message);
  if (!passes_history(received)) return;
  if (core_.leads() && config_.is_member && !config_.is_member(received.message.from.node)) return;
  if (std::holds_alternative<raft::Inquiry>(received.message.body))
    return introduce_to(received.message.from.node, {});
  if (const auto* forward = std::get_if<raft::Forward>(&received.message.body))
    return take_forward(received.message.from, *forward);
  if (const Result<> screened = screen(received.message); !screened)
    return refuse(screened.error());
  if (const std::optional<raft::ReplicaKey> leader = leader_named_in(received.message)) {
    if (const Result<Endpoint> endpoint = parse_endpoint(received.leader_endpoint))
      hint_ = Hint{*leader, *endpoint, is_from_member};
    note_reported_leader(*leader, received.message.term);
  }
  step(raft::Received{std::move(received.message)});
}

std::optional<raft::ProposalOutcome> Node::step(raft::Input input) {
  if (ended_) return std::nullopt;
  const NoSuspend whole;
  const Time now = env_.clock.now();
  for (const auto& listener : input_listeners_) listener(now, input);
  raft::Effects effects = core_.step(now, std::move(input));
  if (effects.fatal) {
    fail(Error(Errc::internal, *effects.fatal));
    return std::nullopt;
  }
  return carry_out(std::move(effects));
}

std::optional<raft::ProposalOutcome> Node::carry_out(raft::Effects effects) {
  if (const std::optional<std::string> broken = core_.check_invariants()) {
    env_.trace.emit(invariant_broken, {{"what", *broken}});
    // Only a known bug may break the core. The node then stops, but the process continues.
    ENSURE(any_bug_armed());
    fail(Error(Errc::internal, *broken));
    return std::nullopt;
  }

  for (const auto& listener : step_listeners_) listener(core_, effects);
  // A truncation may be followed by another voter set at the same index.
  if (std::exchange(voters_seen_, core_.voters_changed_at()) != core_.voters_changed_at() ||
      effects.writes.truncate_to)
    update_process();
  if (effects.reset) {
    to_apply_.clear();  // The snapshot already includes the effect of these entries.
    reset_ = PendingReset{*effects.reset, effects.writes.sequence};
  }

  keep_chunks(effects.writes);
  if (anything(effects.writes)) store_->begin(std::move(effects.writes));

  for (raft::Message& message : effects.send) transport_.send(std::move(message));
  for (raft::ChunkToSend& chunk : effects.chunks) chunks_.push_back(std::move(chunk));
  if (!chunks_.empty() && !sending_chunks_) {
    sending_chunks_ = true;
    tasks_.spawn("quorum chunks", [this] { send_chunks(); });
  }
  if (!sent_snapshots_.empty()) forget_sent_snapshots();

  for (raft::Entry& entry : effects.apply) to_apply_.push_back(std::move(entry));
  finish_reads(effects.reads);
  notice_view();

  if (reset_ || !to_apply_.empty() || view_ != told_) to_do_.notify_one();
  if (core_.next_deadline() < ticks_at_) ticker_.notify_one();
  return effects.proposal;
}

void Node::notice_view() {
  const View now = view();
  if (now == view_) return;
  view_ = now;
  if (now.leader) {
    reported_leader_.reset();
    cut_off_for_ = {};
  }
  emit_event(env_.trace, LeaderChanged{now.term.value(), now.leader ? now.leader->node.value() : -1,
                                       core_.leads()});
  if (core_.leads()) ask_for_histories();
  addresses_changed_.notify_all();
}

void Node::fail(const Error& error) {
  if (ended_) return;
  ended_ = error;
  if (!(error == Errc::cancelled)) {
    const std::string text = to_string(error);
    env_.trace.emit(node_failed, {{"error", text}});
  }

  transport_.close();
  for (const auto& [index, waiter] : std::exchange(waiters_, {}))
    waiter->finish(Error(Errc::cancelled, "the node has ended"));
  for (const auto& [id, waiter] : reads_)
    waiter->finish(Error(Errc::cancelled, "the node has ended"));
  ticker_.notify_all();
  to_do_.notify_all();
  durable_.notify_all();
}

raft::ProposalOutcome Node::propose_input(raft::Input input) {
  return step(std::move(input))
      .value_or(
          raft::ProposalOutcome{.rejection = raft::Rejection::not_leader, .first = {}, .last = {}});
}

raft::ProposalOutcome Node::propose(std::vector<Slice> commands) {
  return propose_input(raft::Propose{std::move(commands)});
}

raft::ProposalOutcome Node::add_voter(raft::Voter voter) {
  return propose_input(raft::AddVoter{std::move(voter)});
}

raft::ProposalOutcome Node::remove_voter(const raft::ReplicaKey& voter) {
  return propose_input(raft::RemoveVoter{voter});
}

raft::ProposalOutcome Node::transfer_leadership(std::optional<raft::ReplicaKey> target,
                                                std::set<raft::NodeId> leaving) {
  return propose_input(raft::TransferLeadership{target, std::move(leaving)});
}

Result<> Node::wait_applied(const raft::Position& position, Time deadline) {
  if (position.index <= applied_.index || position.term < applied_.term)
    return known_outcome(position);
  if (ended_) return Error(Errc::cancelled, "the node has ended");
  AppliedWaiter waiter(*this, position);
  TRY(waiter.done.wait(deadline));
  return waiter.outcome;
}

Result<raft::Index> Node::read_index(Time deadline) {
  if (ended_) return Error(Errc::cancelled, "the node has ended");
  ReadWaiter waiter(*this);
  step(raft::ReadIndex{waiter.id});
  TRY(waiter.done.wait(deadline));
  return waiter.outcome;
}

void Node::finish_reads(const std::vector<raft::ReadOutcome>& reads) {
  for (const raft::ReadOutcome& read : reads) {
    const auto waiter = reads_.find(read.id);
    if (waiter == reads_.end()) continue;  // The caller has stopped waiting.
    waiter->second->finish(read.index ? Result<raft::Index>(*read.index)
                                      : Error(Errc::unsupported, "this node does not lead"));
  }
}

std::optional<Endpoint> Node::endpoint_of(raft::NodeId node, std::uint32_t missed) const {
  // A node that catches up has an old part of the log. In a restored copy, that part has the
  // addresses of the live cluster, which this node must neither dial nor pass on in a hint.
  // Known bug: the address in the log is used although the node is connected from elsewhere.
  const raft::Process* const linked = node != config_.self.node ? process_of(node) : nullptr;
  if (linked != nullptr && !logged_address(node).empty() && !bug(bugs::voter_address_unchecked)) {
    if (const Result<Endpoint> own = parse_endpoint(linked->address)) return *own;
  }

  std::vector<Endpoint> known;  // The addresses in the order in which they are tried.
  const auto add = [&known](const Result<Endpoint>& endpoint) {
    if (endpoint && std::ranges::find(known, *endpoint) == known.end()) known.push_back(*endpoint);
  };

  const std::optional<Endpoint> configured = configured_endpoint(node);
  if (settings_confirm_moves() && configured) add(*configured);

  // The log of a copied directory has the addresses of its original's cluster.
  const bool trusts_log = process_.location == raft::Location::at_home;
  const raft::Voter* const voter = trusts_log ? core_.voters().find(node) : nullptr;
  const bool hinted = hint_ && hint_->leader.node == node;
  // While this node follows a leader, the log has the correct address of each voter. Without a
  // leader, the log may be stale.
  const bool log_knows = voter != nullptr && core_.leader() && hint_ && voter->key == hint_->leader;
  if (hinted && !log_knows) add(hint_->endpoint);
  if (voter != nullptr) add(parse_endpoint(voter->endpoint));
  if (hinted) add(hint_->endpoint);
  if (configured) add(*configured);

  if (known.empty()) return std::nullopt;
  // Try the addresses in turn. If a voter has moved, both the log and other nodes' hints still have
  // its old address.
  return known[missed % known.size()];
}

}  // namespace faultline::quorum
