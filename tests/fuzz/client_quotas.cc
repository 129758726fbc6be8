// Treats arbitrary bytes as an address and as the two quota requests. Any quota that
// AlterClientQuotas accepts must be valid for the metadata image, and must be found again when it
// is described.
#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "broker/metadata/image.h"
#include "broker/quota/address.h"
#include "broker/quota/entities.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const Slice bytes = Slice::copy_of(Bytes(data, size));
  if (const auto address = quota::canonical_address(as_text(bytes.bytes())))
    ENSURE(quota::canonical_address(*address) == address);
  metadata::ClusterImage image;
  if (const auto filter = codec::decode<protocol::DescribeClientQuotasRequest>(bytes, 1))
    static_cast<void>(quota::describe_quotas(image.quotas(), *filter));
  const auto request = codec::decode<protocol::AlterClientQuotasRequest>(bytes, 1);
  if (!request) return 0;
  for (const auto& entry : request->entries) {
    const auto changes = quota::parse_changes(entry);
    if (!changes || changes->empty() || changes->front().value == 0) continue;
    ENSURE(image.apply(changes->front()).has_value());
    protocol::DescribeClientQuotasRequest filter{{}, true};
    for (const auto& [type, name] : entry.entity)
      filter.components.push_back(
          {type, name ? protocol::QuotaMatch::exact : protocol::QuotaMatch::by_default, name});
    ENSURE(quota::describe_quotas(image.quotas(), filter).value().size() == 1);
  }
  return 0;
}
