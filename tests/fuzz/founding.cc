// Treats arbitrary bytes as the standing of a node, and as the list of brokers in ZooKeeper.
#include "broker/founding/inquiry.h"
#include "broker/founding/roster.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  using namespace faultline::founding;
  const Slice frame = Slice::copy_of(Bytes(data, size));
  if (const Result<Roster> roster = decode_roster(as_text(frame)))
    ENSURE(roster->voters().size() <= 3);

  const Result<Standing> other = decode_standing(frame);
  if (!other || other->key.node.value() == 1) return 0;
  const std::int32_t id = other->key.node.value();
  const Standing own{.key = {raft::NodeId(1), other->key.directory}};
  const Decision decision = decide({{1, {"a", 1}}, {id, {"b", 1}}}, own, {{id, *other}});
  ENSURE(decision.kind != Decision::Kind::found || decision.first_voters.contains(own.key));
  return 0;
}
