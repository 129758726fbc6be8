// Treats arbitrary text with a correct seal as each of the servers' sealed files. A file must
// either be refused or keep its meaning when it is written again.
#include <functional>
#include "base/check.h"
#include "broker/log/partition_log.h"
#include "broker/replica/folders/log_inventory.h"
#include "codec/text_checkpoint.h"
#include "quorum/store/files.h"

namespace {

void check_format(faultline::Bytes file, auto decode, auto encode) {
  const auto content = decode(file);
  if (!content) return;
  const auto again = decode(std::invoke(encode, *content));
  ENSURE(again.has_value());
  if constexpr (requires { *again == *content; }) {
    ENSURE(*again == *content);
  } else {
    ENSURE(again->entries() == content->entries());
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  (void)codec::open_checkpoint(Bytes(data, size));
  const Slice file = codec::seal_checkpoint(as_text(Bytes(data, size)));
  check_format(file, Inventory::decode, &Inventory::encode);
  check_format(file, ProducerCheckpoint::decode, &ProducerCheckpoint::encode);
  check_format(file, LogCheckpoint::decode, &LogCheckpoint::encode);
  check_format(file, CompactionCheckpoint::decode, &CompactionCheckpoint::encode);
  check_format(file, decode_unrepaired, encode_unrepaired);
  check_format(file, decode_epochs, encode_epochs);
  check_format(file, quorum::decode_vote, quorum::encode_vote);
  check_format(file, quorum::decode_promises, quorum::encode_promises);
  return 0;
}
