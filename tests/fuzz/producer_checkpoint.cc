// Treats arbitrary text with a correct seal as a log's producer file. The file must either be
// refused or keep its meaning when it is written again.
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "base/check.h"
#include "codec/text_checkpoint.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  (void)ProducerCheckpoint::decode(Bytes(data, size));
  const Result<ProducerCheckpoint> checkpoint =
      ProducerCheckpoint::decode(codec::seal_checkpoint(as_text(Bytes(data, size))));
  if (!checkpoint) return 0;
  const Result<ProducerCheckpoint> again = ProducerCheckpoint::decode(checkpoint->encode());
  ENSURE(again.has_value());
  ENSURE(*again == *checkpoint);
  return 0;
}
