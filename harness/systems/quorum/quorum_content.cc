#include "harness/systems/quorum/quorum_content.h"

#include <fmt/format.h>

#include <array>
#include <memory>
#include <variant>

#include "codec/tables.h"
#include "quorum/wire/convert.h"
#include "quorum/wire/frame.h"

namespace faultline::harness {
namespace {

// The names of the messages, indexed by message key.
constexpr std::array quorum_kinds{
    "Vote",     "VoteReply",        "Append",     "AppendAccepted", "AppendRejected",
    "Snapshot", "SnapshotProgress", "TimeoutNow", "Observe",        "LeaderHint",
    "Forward",  "Introduction",     "Inquiry"};

template <class M>
reports::Content content_of(const M& message, std::int64_t term) {
  static_assert(M::key < quorum_kinds.size());
  reports::Content content{.kind = fmt::format("Raft {}", quorum_kinds[M::key]),
                           .gist = fmt::format("term {}", term),
                           .one_way = true};

  // Omit the envelope, because the arrow in the diagram shows the same information.
  std::string fields = codec::print(message, M::latest_version);
  fields.erase(1, fields.find('}', fields.find("process=")));
  content.text = fields.insert(1, fmt::format("term={}", term));

  content.routine =
      M::key == quorum::wire::AppendAccepted::key || M::key == quorum::wire::Observe::key ||
      M::key == quorum::wire::Introduction::key || M::key == quorum::wire::Inquiry::key;
  if constexpr (requires { message.entries; }) content.routine = message.entries.empty();
  if constexpr (requires { message.is_command; }) {
    content.routine = !message.is_command;
    content.gist = message.is_command ? "commands" : "heartbeats";
  }
  if constexpr (requires { message.granted; }) content.gist += message.granted ? ", yes" : ", no";
  if constexpr (requires { message.kind; }) content.gist += message.kind == 0 ? " (pre-vote)" : "";
  return content;
}

}  // namespace

Result<reports::Content> quorum_content(const Slice& frame) {
  // Most frames refer to a lineage that was sent earlier on their stream. An empty lineage is
  // enough here, because the page does not show lineages.
  const quorum::ClusterMessage read =
      TRY(quorum::decode_message(frame, std::make_shared<raft::Lineage>()));
  return std::visit(
      [&](const auto& body) {
        return content_of(quorum::wire::to_wire(body), read.message.term.value());
      },
      read.message.body);
}

}  // namespace faultline::harness
