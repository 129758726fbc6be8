// Checks that an id generator hands out no id twice, as Jepsen's checker unique-ids does.
#include "checkers/messaging/object.h"

namespace faultline::messaging {

void check_unique_ids(const Object& generator) {
  struct Id {
    std::int64_t value = 0;
    std::uint32_t first = no_row;  // The first operation that received the id.
  };

  ValueTable<Id> ids;
  const std::vector<std::uint32_t> generated = generator.ok_reads();
  for (const std::uint32_t index : generated) {
    Id& id = ids[generator.values(index).front()];
    if (id.first == no_row) {
      id.first = index;
      continue;
    }
    generator.found(anomaly::duplicated_id, [&] {
      return Finding{.witness = {id.first, index},
                     .sentence = say("{} and {} both got the id {}", op(id.first), op(index),
                                     generator.named(id.value))};
    });
  }

  generator.count("attempted", generator.operations.size());
  generator.count("acknowledged", generated.size());
  generator.count("distinct", ids.rows().size());
  generator.results.tested |= generated.size() > 1;
  if (generated.size() == 1) generator.doubt("only one id was generated, so no two could be equal");
}

}  // namespace faultline::messaging
