// Treats arbitrary bytes as the standing of a node, as the list of brokers in ZooKeeper, and as
// the file that has that list and the volumes.
#include "broker/founding/inquiry.h"
#include "broker/founding/roster.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  using namespace faultline::founding;
  const Slice frame = Slice::copy_of(Bytes(data, size));
  if (const Result<Roster> roster = decode_roster(as_text(frame)))
    ENSURE(roster->voters().size() <= 3);
  if (Result<SavedRoster> saved = decode_saved_roster(as_text(frame))) {
    saved->roster.merge(Roster(saved->roster));
    ENSURE(saved->roster.generated_id(saved->volume, {}) >= 0);
  }

  const Result<Standing> other = decode_standing(frame);
  if (!other || other->key.node.value() == 1) return 0;
  const std::int32_t id = other->key.node.value();
  const Standing own{.key = {raft::NodeId(1), other->key.directory}};
  const Decision decision = decide({{1, {"a", 1}}, {id, {"b", 1}}}, own, {{id, *other}});
  ENSURE(decision.kind != Decision::Kind::found || decision.first_voters.contains(own.key));
  return 0;
}
