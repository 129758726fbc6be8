// Treats arbitrary text with a correct seal as a broker's inventory. The file must either be
// refused or keep its meaning when it is written again.
#include "broker/replica/folders/log_inventory.h"
#include "base/check.h"
#include "codec/text_checkpoint.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const Result<Inventory> inventory =
      Inventory::decode(codec::seal_checkpoint(as_text(Bytes(data, size))));
  if (!inventory) return 0;
  const Result<Inventory> again = Inventory::decode(inventory->encode());
  ENSURE(again.has_value());
  ENSURE(*again == *inventory);
  return 0;
}
