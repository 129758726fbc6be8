// Tests the log's small text files in isolation.

#include "broker/log/checkpoint/epoch_checkpoint.h"
#include "broker/log/checkpoint/compaction_checkpoint.h"
#include "broker/log/checkpoint/log_checkpoint.h"
#include "broker/log/checkpoint/producer_checkpoint.h"
#include "broker/log/tickets.h"
#include "catch2.h"
#include "codec/text_checkpoint.h"

using namespace faultline;

TEST_CASE("checkpoint: what was written is read, and a changed byte anywhere is noticed") {
  EpochCache cache;
  cache.assign(1, 0);
  cache.assign(7, 123456789);
  const LogCheckpoint checkpoint{
      .log_start = 5, .recovery_point = 17, .high_watermark = 16, .clean = true};
  LogCheckpoint page_cache = checkpoint;
  page_cache.page_cache = true;
  CHECK(decode_epochs(encode_epochs(cache))->entries() == cache.entries());
  CHECK(decode_epochs(encode_epochs(EpochCache()))->entries().empty());
  CHECK(*LogCheckpoint::decode(checkpoint.encode()) == checkpoint);
  CHECK(*LogCheckpoint::decode(page_cache.encode()) == page_cache);
  ProducerCheckpoint producers{17, {}};
  replication::ProducerEntry& entry = producers.entries[1003];
  entry.epoch = 2;
  entry.last_offset = 16;
  for (std::int32_t i = 0; i < 5; ++i)
    entry.remember({10 * i, 10 * i + 9, 100 * i, 100 * i + 9, 1'700'000'000'000});
  producers.entries[1004].epoch = 0;
  producers.entries[1004].transaction_start = 12;
  CHECK(*ProducerCheckpoint::decode(producers.encode()) == producers);
  for (const Slice& file :
       {encode_epochs(cache), checkpoint.encode(), page_cache.encode(), producers.encode()}) {
    for (std::size_t i = 0; i < file.size(); ++i) {
      const Slice changed = Slice::copy_of(file.bytes());
      changed.writable()[i] ^= 1;
      CHECK(decode_epochs(changed).has_error());
      CHECK(ProducerCheckpoint::decode(changed).has_error());
      CHECK(LogCheckpoint::decode(changed).has_error());
      CHECK(LogCheckpoint::decode(file.part(0, i)).has_error());
    }
  }
}

TEST_CASE("checkpoint: the worked example of docs/internals/formats/checkpoint.md") {
  CHECK(as_text(LogCheckpoint{0, 42, 40, false}.encode()) ==
        "faultline-checkpoint 1\nlog-start 0\nrecovery-point 42\nhigh-watermark 40\nclean "
        "0\ncrc32c 6925d8e9\n");
}

TEST_CASE("tickets: an append is lost only to a later rollback that begins below its end") {
  TakenBack taken;
  const AppendTicket first{10, taken.generation()};
  taken.add(8, Errc::no_space);
  const AppendTicket second{10, taken.generation()};
  CHECK(taken.reason(first) == Errc::no_space);
  CHECK_FALSE(taken.reason(second).has_value());
  taken.add(10, Errc::closed);
  CHECK_FALSE(taken.reason(second).has_value());
  taken.add(5, Errc::closed);
  CHECK(taken.reason(first) == Errc::closed);
  CHECK(taken.reason(second) == Errc::closed);
  CHECK_FALSE(taken.reason({5, 0}).has_value());
}

TEST_CASE("checkpoint: impossible offsets and epochs are refused despite a valid checksum") {
  CHECK(LogCheckpoint::decode(LogCheckpoint{0, 0, 0}.encode()).has_value());
  for (const LogCheckpoint& bad : {LogCheckpoint{-1, 0, 0}, {1, 0, 1}, {0, 0, -1}})
    CHECK(LogCheckpoint::decode(bad.encode()).error() == Errc::corrupt);

  CHECK(CompactionCheckpoint::decode(CompactionCheckpoint{0, 0, 0}.encode()).has_value());
  for (const CompactionCheckpoint& bad : {CompactionCheckpoint{-1, 0, 0}, {1, 0, 0}})
    CHECK(CompactionCheckpoint::decode(bad.encode()).error() == Errc::corrupt);

  CHECK(decode_epochs(codec::seal_checkpoint("epoch 0 0\nepoch 2147483647 0\n")).has_value());
  for (const char* bad : {"epoch -1 0\n", "epoch 2147483648 0\n", "epoch 0 -1\n",
                          "epoch 1 5\nepoch 1 6\n", "epoch 1 5\nepoch 2 4\n"}) {
    CAPTURE(bad);
    CHECK(decode_epochs(codec::seal_checkpoint(bad)).error() == Errc::corrupt);
  }
}

TEST_CASE("checkpoint: an impossible producer state is refused despite a valid checksum") {
  const auto decode = [](const std::string& lines) {
    return ProducerCheckpoint::decode(codec::seal_checkpoint("end 9\n" + lines + "\n"));
  };
  const std::string producer = "producer 7 32767 8 -1\n";
  std::string full = producer;
  for (std::size_t i = 0; i < replication::remembered_batches; ++i) full += "batch 0 0 0 0 0\n";
  CHECK(decode(full + "marker -1 0 0\nproducer 8 0 8 -1\naborted 7 7 8").has_value());

  for (const std::string& bad : std::initializer_list<std::string>{
           "producer 7 0 8", "producer -1 0 8 -1", "producer 7 32768 8 -1",
           producer + "producer 7 0 8 -1", "batch 0 0 0 0 0", producer + "batch 0 0 0 0",
           producer + "batch -1 0 0 0 0", producer + "batch 0 2147483648 0 0 0",
           full + "batch 0 0 0 0 0", "marker 0 0 0", producer + "marker 0 0",
           producer + "marker 2147483648 0 0", "aborted 7 7", "aborted 7 8 8", "committed 7 8 9"}) {
    CAPTURE(bad);
    CHECK(decode(bad).error() == Errc::corrupt);
  }
}
