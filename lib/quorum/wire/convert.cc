#include "quorum/wire/convert.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/endian.h"
#include "base/sort.h"

namespace faultline::quorum::wire {
namespace {

Error broken(std::string_view promise) { return Error(Errc::malformed, std::string(promise)); }

// ---- to the wire ----

ReplicaKey to_wire(const raft::ReplicaKey& key) {
  return {key.node.value(), Uuid::of(key.directory.high, key.directory.low)};
}

std::optional<ReplicaKey> to_wire(const std::optional<raft::ReplicaKey>& key) {
  if (!key) return std::nullopt;
  return to_wire(*key);
}

Position to_wire(const raft::Position& position) {
  return {position.term.value(), position.index.value()};
}

std::vector<Voter> to_wire(const raft::VoterSet& voters) {
  std::vector<Voter> result;
  result.reserve(voters.size());
  for (const raft::Voter& voter : voters) result.push_back({to_wire(voter.key), voter.endpoint});
  return result;
}

Uuid to_wire(const raft::Incarnation& incarnation) {
  return Uuid::of(incarnation.high, incarnation.low);
}

Lineage to_wire(const raft::Lineage& lineage) {
  Lineage result{.founder = to_wire(lineage.founder), .terms = {}};
  result.terms.reserve(lineage.terms.size());
  for (const raft::TermStart& start : lineage.terms)
    result.terms.push_back({to_wire(start.at), to_wire(start.leader)});
  return result;
}

struct EntryBody {
  Entry& entry;

  void operator()(const raft::NewLeader& body) const {
    entry.leader = NewLeader{body.node.value(), to_wire(body.incarnation)};
  }
  void operator()(const raft::Command& body) const { entry.command = Records(body.data); }
  void operator()(const raft::VotersChanged& body) const { entry.voters = to_wire(body.voters); }
};

Entry to_wire(const raft::Entry& entry) {
  Entry result{.at = to_wire(entry.at),
               .command = std::nullopt,
               .leader = std::nullopt,
               .voters = std::nullopt};
  std::visit(EntryBody{result}, entry.body);
  return result;
}

SnapshotMeta to_wire(const raft::SnapshotMeta& snapshot) {
  SnapshotMeta result{to_wire(snapshot.last), to_wire(snapshot.voters), snapshot.size_bytes};
  if (!snapshot.lineage.terms.empty()) result.lineage = to_wire(snapshot.lineage);
  result.replaced_voters = to_wire(snapshot.replaced_voters);
  return result;
}

// ---- from the wire ----

Result<raft::ReplicaKey> from_wire(const ReplicaKey& key) {
  if (key.node < 0) return broken("negative node id");
  return raft::ReplicaKey{.node = raft::NodeId(key.node), .directory = directory_of(key.directory)};
}

Result<std::optional<raft::ReplicaKey>> from_wire(const std::optional<ReplicaKey>& key) {
  if (!key) return std::optional<raft::ReplicaKey>();
  const raft::ReplicaKey known = TRY(from_wire(*key));
  return std::optional(known);
}

/// This limit is far below the largest integer, so that adding to an index cannot overflow.
constexpr std::int64_t index_max = std::numeric_limits<std::int64_t>::max() / 2;

Result<raft::Index> index_from_wire(std::int64_t index) {
  if (index < 0 || index > index_max) return broken("an index that no log has");
  return raft::Index(index);
}

/// Terms are limited too, so that adding to a term cannot overflow.
constexpr std::int32_t term_max = raft::KnownCommit::any_term.value();

Result<raft::Term> term_from_wire(std::int32_t term) {
  if (term < 0 || term > term_max) return broken("a term that no quorum has");
  return raft::Term(term);
}

Result<raft::Position> from_wire(const Position& position) {
  const raft::Term term = TRY(term_from_wire(position.term));
  const raft::Index index = TRY(index_from_wire(position.index));
  return raft::Position{term, index};
}

Result<raft::VoterSet> from_wire(const std::vector<Voter>& voters) {
  std::vector<raft::Voter> result;
  result.reserve(voters.size());
  for (const Voter& voter : voters) {
    const raft::ReplicaKey key = TRY(from_wire(voter.key));
    result.push_back({key, voter.endpoint});
  }

  std::vector<raft::NodeId> nodes;
  nodes.reserve(result.size());
  for (const raft::Voter& voter : result) nodes.push_back(voter.key.node);
  sort_range(nodes);
  if (std::ranges::adjacent_find(nodes) != nodes.end()) return broken("a node is two voters");
  return raft::VoterSet(std::move(result));
}

raft::Incarnation incarnation_of(const Uuid& id) {
  const raft::DirectoryId halves = directory_of(id);
  return {halves.high, halves.low};
}

Result<raft::Lineage> from_wire(const Lineage& lineage) {
  raft::Lineage result{.founder = incarnation_of(lineage.founder), .terms = {}};
  result.terms.reserve(lineage.terms.size());
  for (const TermStart& start : lineage.terms) {
    const raft::Position at = TRY(from_wire(start.at));
    const bool follows = result.terms.empty() || (at.term > result.terms.back().at.term &&
                                                  at.index > result.terms.back().at.index);
    if (!follows) return broken("a lineage whose terms are not in order");
    result.terms.push_back({at, incarnation_of(start.leader)});
  }
  return result;
}

Result<raft::Entry> from_wire(const Entry& entry) {
  const int bodies = static_cast<int>(entry.command.has_value()) +
                     static_cast<int>(entry.leader.has_value()) +
                     static_cast<int>(entry.voters.has_value());
  if (bodies != 1) return broken("an entry is not just one of command, leader, voters");

  const raft::Position at = TRY(from_wire(entry.at));
  if (entry.command) return raft::Entry{at, raft::Command{entry.command->joined()}};
  if (entry.leader) {
    if (entry.leader->node < 0) return broken("negative node id");
    return raft::Entry{at, raft::NewLeader{raft::NodeId(entry.leader->node),
                                           incarnation_of(entry.leader->incarnation)}};
  }
  raft::VoterSet voters = TRY(from_wire(entry.voters.value_or(std::vector<Voter>())));
  return raft::Entry{at, raft::VotersChanged{std::move(voters)}};
}

Result<raft::SnapshotMeta> from_wire(const SnapshotMeta& snapshot) {
  const raft::Position last = TRY(from_wire(snapshot.last));
  raft::VoterSet voters = TRY(from_wire(snapshot.voters));
  if (!snapshot.lineage) return raft::SnapshotMeta{last, std::move(voters), snapshot.size_bytes};

  raft::Lineage lineage = TRY(from_wire(*snapshot.lineage));
  const bool fits = !lineage.terms.empty() && lineage.terms.back().at.term == last.term &&
                    lineage.terms.back().at <= last;
  if (!fits) return broken("a snapshot with the lineage of another log");
  raft::VoterSet replaced = TRY(from_wire(snapshot.replaced_voters));
  return raft::SnapshotMeta{last, std::move(voters), snapshot.size_bytes, std::move(lineage),
                            std::move(replaced)};
}

// A node keeps these texts and writes them to its log, so their length is limited.
constexpr std::size_t text_bytes_max = 2048;

Result<std::string> text_from_wire(const std::string& text) {
  if (text.size() > text_bytes_max) return broken("a text that is too long");
  return text;
}

Result<raft::VoteKind> vote_kind_from_wire(std::int8_t kind) {
  for (const raft::VoteKind known : {raft::VoteKind::pre, raft::VoteKind::real}) {
    if (kind == static_cast<std::int8_t>(known)) return known;
  }
  return broken("unknown kind of vote");
}

/// The core expects the entries of an append to be consecutive, with terms that never decrease and
/// never exceed the sender's term.
Result<> check_consecutive(const raft::AppendRequest& request, std::int32_t sender_term) {
  raft::Position last = request.previous;
  for (const raft::Entry& entry : request.entries) {
    if (entry.at.index != raft::next_after(last.index)) return broken("entries with a gap");
    if (entry.at.term < last.term) return broken("entries in falling terms");
    last = entry.at;
  }
  if (last.term.value() > sender_term) return broken("entries of a term after the sender's");
  return {};
}

}  // namespace

Uuid uuid_of(const raft::DirectoryId& directory) { return Uuid::of(directory.high, directory.low); }

raft::DirectoryId directory_of(const Uuid& id) {
  constexpr std::size_t half = sizeof(std::uint64_t);
  return {.high = load_be<std::uint64_t>(id.bytes.data()),
          .low = load_be<std::uint64_t>(id.bytes.data() + half)};
}

Envelope to_wire(const std::string& cluster_id, const raft::Message& message) {
  return {.cluster_id = cluster_id,
          .from = to_wire(message.from),
          .to = to_wire(message.to),
          .term = message.term.value()};
}

History to_wire(const raft::History& history, const raft::Lineage* sent) {
  History result{history.last.value(), history.commit.value(), history.commit_term.value(),
                 std::nullopt};
  if (history.lineage.get() != sent) result.lineage = to_wire(*history.lineage);
  return result;
}

VoteRequest to_wire(const raft::VoteRequest& body) {
  return {.envelope = {}, .kind = static_cast<std::int8_t>(body.kind), .last = to_wire(body.last)};
}

VoteReply to_wire(const raft::VoteReply& body) {
  return {.envelope = {},
          .kind = static_cast<std::int8_t>(body.kind),
          .granted = body.granted,
          .leader = to_wire(body.leader)};
}

AppendRequest to_wire(const raft::AppendRequest& body) {
  std::vector<Entry> entries;
  entries.reserve(body.entries.size());
  for (const raft::Entry& entry : body.entries) entries.push_back(to_wire(entry));
  return {.envelope = {},
          .previous = to_wire(body.previous),
          .entries = std::move(entries),
          .commit = body.commit.value(),
          .read_round = body.read_round};
}

AppendAccepted to_wire(const raft::AppendAccepted& body) {
  return {.envelope = {},
          .received = body.received.value(),
          .durable = body.durable.value(),
          .read_round = body.read_round,
          .votes_only = body.votes_only};
}

AppendRejected to_wire(const raft::AppendRejected& body) {
  return {.envelope = {},
          .previous = body.previous.value(),
          .hint = to_wire(body.hint),
          .read_round = body.read_round};
}

SnapshotChunk to_wire(const raft::SnapshotChunk& body) {
  return {.envelope = {},
          .snapshot = to_wire(body.snapshot),
          .offset = body.offset,
          .data = Records(body.data),
          .read_round = body.read_round};
}

SnapshotProgress to_wire(const raft::SnapshotProgress& body) {
  return {.envelope = {},
          .snapshot = to_wire(body.snapshot),
          .received_bytes = body.received_bytes,
          .read_round = body.read_round};
}

TimeoutNow to_wire(const raft::TimeoutNow&) { return {}; }

Observe to_wire(const raft::Observe& body) { return {.envelope = {}, .last = to_wire(body.last)}; }

LeaderHint to_wire(const raft::LeaderHint& body) {
  return {.envelope = {}, .leader = to_wire(body.leader)};
}

Forward to_wire(const raft::Forward& body) {
  return {.envelope = {}, .is_command = body.is_command, .data = Records(body.data)};
}

Introduction to_wire(const raft::Introduction& body) {
  return {.envelope = {},
          .wants_reply = body.wants_reply,
          .refusal = body.refusal,
          .duplicate_at = body.duplicate_at};
}

Inquiry to_wire(const raft::Inquiry& body) { return {.envelope = {}, .address = body.address}; }

Process to_wire(const raft::Process& process) {
  const raft::NodeProblem refused = process.refused.value_or(raft::NodeProblem());
  std::vector<Finding> findings;
  findings.reserve(process.findings.size());
  for (const raft::NodeProblem& found : process.findings)
    findings.push_back({static_cast<std::int8_t>(found.kind), found.node.value(), found.what});
  return {to_wire(process.incarnation),
          process.listeners,
          process.address,
          static_cast<std::int8_t>(process.location),
          process.unreachable_leader.value(),
          static_cast<std::int8_t>(refused.kind),
          refused.node.value(),
          refused.what,
          std::move(findings)};
}

Result<raft::Process> from_wire(const Process& process) {
  if (process.incarnation.is_zero()) return broken("a process without an incarnation");
  if (process.location < 0 || process.location > static_cast<std::int8_t>(raft::Location::moved))
    return broken("unknown location");

  raft::Process result;
  result.incarnation = incarnation_of(process.incarnation);
  result.listeners = TRY(text_from_wire(process.listeners));
  result.address = TRY(text_from_wire(process.address));
  result.location = static_cast<raft::Location>(process.location);
  result.unreachable_leader = TRY(term_from_wire(process.unreachable_leader));
  if (!process.refused_why.empty()) {
    result.refused = {static_cast<raft::NodeProblem::Kind>(process.refused_kind),
                      raft::NodeId(process.refused_node), TRY(text_from_wire(process.refused_why))};
  }

  if (process.findings.size() > raft::Process::findings_max) return broken("too many findings");
  for (const Finding& found : process.findings) {
    std::string what = TRY(text_from_wire(found.what));
    result.findings.push_back({static_cast<raft::NodeProblem::Kind>(found.kind),
                               raft::NodeId(found.node), std::move(what)});
  }
  return result;
}

Result<raft::History> from_wire(const History& history,
                                const std::shared_ptr<const raft::Lineage>& received) {
  raft::History result;
  result.last = TRY(index_from_wire(history.last));
  result.commit = TRY(index_from_wire(history.commit));
  result.commit_term = TRY(term_from_wire(history.commit_term));
  if (result.commit > result.last) return broken("more is committed than the log has");

  result.lineage = received;
  if (history.lineage)
    result.lineage = std::make_shared<raft::Lineage>(TRY(from_wire(*history.lineage)));
  if (result.lineage == nullptr) return broken("a history without a lineage");
  return result;
}

Result<raft::Message> from_wire(const Envelope& envelope) {
  const raft::Term term = TRY(term_from_wire(envelope.term));
  const raft::ReplicaKey from = TRY(from_wire(envelope.from));
  const raft::ReplicaKey to = TRY(from_wire(envelope.to));
  return raft::Message{from, to, term, raft::TimeoutNow{}};
}

Result<raft::VoteRequest> from_wire(const VoteRequest& message) {
  const raft::VoteKind kind = TRY(vote_kind_from_wire(message.kind));
  const raft::Position last = TRY(from_wire(message.last));
  return raft::VoteRequest{kind, last};
}

Result<raft::VoteReply> from_wire(const VoteReply& message) {
  const raft::VoteKind kind = TRY(vote_kind_from_wire(message.kind));
  const std::optional<raft::ReplicaKey> leader = TRY(from_wire(message.leader));
  return raft::VoteReply{kind, message.granted, leader};
}

Result<raft::AppendRequest> from_wire(const AppendRequest& message) {
  raft::AppendRequest request;
  request.previous = TRY(from_wire(message.previous));
  request.commit = TRY(index_from_wire(message.commit));
  request.read_round = message.read_round;
  request.entries.reserve(message.entries.size());
  for (const Entry& entry : message.entries) request.entries.push_back(TRY(from_wire(entry)));
  TRY(check_consecutive(request, message.envelope.term));
  return request;
}

Result<raft::AppendAccepted> from_wire(const AppendAccepted& message) {
  const raft::Index received = TRY(index_from_wire(message.received));
  const raft::Index durable = TRY(index_from_wire(message.durable));
  if (durable > received) return broken("more is durable than was received");
  return raft::AppendAccepted{received, durable, message.read_round, message.votes_only};
}

Result<raft::AppendRejected> from_wire(const AppendRejected& message) {
  const raft::Index previous = TRY(index_from_wire(message.previous));
  const raft::Position hint = TRY(from_wire(message.hint));
  return raft::AppendRejected{previous, hint, message.read_round};
}

Result<raft::SnapshotChunk> from_wire(const SnapshotChunk& message) {
  const std::uint64_t size = message.snapshot.size_bytes;
  if (message.offset > size || message.data.size() > size - message.offset)
    return broken("a chunk past the end of its snapshot");
  if (message.snapshot.last.term > message.envelope.term)
    return broken("a snapshot of a term after the sender's");
  raft::SnapshotMeta snapshot = TRY(from_wire(message.snapshot));
  return raft::SnapshotChunk{std::move(snapshot), message.offset, message.data.joined(),
                             message.read_round};
}

Result<raft::SnapshotProgress> from_wire(const SnapshotProgress& message) {
  const raft::Position snapshot = TRY(from_wire(message.snapshot));
  return raft::SnapshotProgress{snapshot, message.received_bytes, message.read_round};
}

Result<raft::TimeoutNow> from_wire(const TimeoutNow&) { return raft::TimeoutNow{}; }

Result<raft::Observe> from_wire(const Observe& message) {
  const raft::Position last = TRY(from_wire(message.last));
  return raft::Observe{.last = last};
}

Result<raft::LeaderHint> from_wire(const LeaderHint& message) {
  const std::optional<raft::ReplicaKey> leader = TRY(from_wire(message.leader));
  return raft::LeaderHint{leader};
}

Result<raft::Forward> from_wire(const Forward& message) {
  return raft::Forward{message.is_command, message.data.joined()};
}

Result<raft::Introduction> from_wire(const Introduction& message) {
  std::string refusal = TRY(text_from_wire(message.refusal));
  std::string duplicate_at = TRY(text_from_wire(message.duplicate_at));
  return raft::Introduction{message.wants_reply, std::move(refusal), std::move(duplicate_at)};
}

Result<raft::Inquiry> from_wire(const Inquiry& message) {
  return raft::Inquiry{TRY(text_from_wire(message.address))};
}

}  // namespace faultline::quorum::wire
