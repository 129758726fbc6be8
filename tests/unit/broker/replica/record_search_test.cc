// Tests the search for a timestamp while the log changes.
#include "broker/replica/record_search.h"

#include "broker/protocol/batch_builder.h"
#include "catch2.h"
#include "inline_jobs.h"
#include "log_fixture.h"

using namespace faultline;
using namespace faultline::testing;

TEST_CASE("record search: it returns no record that was deleted during its job") {
  for (const bool wants_newest : {false, true}) {
    for (std::int64_t start = 0; start < 5; ++start) {
      CAPTURE(wants_newest, start);
      LogFixture node;
      REQUIRE(node.lead(0).has_value());
      protocol::BatchBuilder builder({.codec = protocol::Codec::lz4});
      for (int i = 0; i < 5; ++i) builder.append(1000 - i, std::nullopt, as_bytes("value"));
      const auto batch = std::move(builder).build().value();
      REQUIRE(node.append_stable(batch).has_value());

      InlineJobs jobs;
      jobs.meanwhile = [&] { node.log->delete_records_before(start, 5).value(); };
      std::optional<OffsetAndTimestamp> found;
      node.in_fiber([&] {
        found = (wants_newest ? newest_record(jobs, *node.log, 5)
                              : first_record_since(jobs, *node.log, 0, 5))
                    .value();
      });
      CHECK(found.value().offset == start);
    }
  }
}

TEST_CASE("record search: a small batch is searched in a job, because it may expand greatly") {
  struct ReluctantJobs : InlineJobs {
    bool is_worthwhile(Duration /*expected*/) override { return false; }
  };
  LogFixture node;
  REQUIRE(node.lead(0).has_value());
  protocol::BatchBuilder builder({.codec = protocol::Codec::zstd});
  builder.append(1000, std::nullopt, as_bytes(std::string(1 << 20, 'x')));
  const auto batch = std::move(builder).build().value();
  REQUIRE(node.append_stable(batch).has_value());

  ReluctantJobs jobs;
  int count = 0;
  jobs.meanwhile = [&] { ++count; };
  node.in_fiber([&] {
    CHECK(first_record_since(jobs, *node.log, 0, 1).value().has_value());
    CHECK(newest_record(jobs, *node.log, 1).value().has_value());
  });
  CHECK(count == 2);
}
