// Treats arbitrary bytes as the records of a batch to compact, as a compaction checkpoint, and as
// the name of a segment file.
#include "base/check.h"
#include "broker/compaction/record_filter.h"
#include "broker/log/checkpoint/compaction_checkpoint.h"
#include "broker/log/segment/segment_name.h"
#include "broker/protocol/batch_builder.h"
#include "broker/protocol/produced_batch.h"
#include "codec/text_checkpoint.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const Bytes bytes(data, size);
  (void)SegmentName::parse(as_text(bytes));
  (void)CompactionCheckpoint::decode(codec::seal_checkpoint(as_text(bytes)));
  if (size == 0) return 0;

  protocol::BatchBuilder builder;
  while (builder.count() <= data[0] % 4) builder.append(0, std::nullopt, std::nullopt);
  protocol::BatchView batch =
      protocol::BatchView::parse(std::move(builder).build().value()).value();
  batch = batch.with_records(protocol::Codec::none, bytes.subspan(1));
  if (!protocol::check_produced(batch.bytes(), {})) return 0;
  // No batch that a broker accepts may stop its cleaner.
  const replication::ProducerStates producers;
  for (const std::int64_t clean_end : {std::int64_t{0}, batch.next_offset()}) {
    compaction::RecordFilter filter({.clean_end = clean_end, .map = {.bytes_max = 1000}},
                                    producers);
    ENSURE(filter.note({batch}).value());
    batch = filter.apply({batch}, {.now_ms = 1'700'000'000'000}).value();
    ENSURE(protocol::read_records(batch).has_value());
  }
  return 0;
}
