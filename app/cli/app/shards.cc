#include "app/cli/app/shards.h"

#include <fmt/format.h>

#include "app/records/json.h"
#include "app/search/merge.h"
#include "base/text.h"
#include "cli/common/colour.h"
#include "harness/campaign/files.h"
#include "reports/json_text.h"

namespace faultline::cli {

Result<harness::Shard> shard_of(const AppOptions& options) {
  if (options.shard.empty()) return harness::Shard();
  if (options.tested.real_time)
    return Error(Errc::invalid_argument, "--shard: in real time each job would have another plan");
  if (const std::optional<harness::Shard> shard = harness::parse_shard(options.shard))
    return *shard;
  return Error(Errc::invalid_argument,
               "--shard: expected I/N with I from 1 to N, such as 2/4, and at most 1000 shards");
}

ExitCode merge_shards(const AppOptions& options) {
  if (!prepare_ci(options.ci)) return ExitCode::usage;
  const auto merge = [&]() -> Result<harness::MergedShards> {
    harness::ShardFiles files;
    for (const std::string& path : options.tested.command)
      files.emplace_back(path, TRY(harness::read_whole_input(path)));
    return harness::merge_results(files);
  };
  const Result<harness::MergedShards> all = merge();
  if (!all) {
    fmt::print(stderr, "--merge: {}\n", all.error().detail);
    return ExitCode::usage;
  }

  std::FILE* to = options.json ? stderr : stdout;
  fmt::print(to, "{}: {}\n\n{}",
             coloured(to, all->code == ExitCode::ok ? Colour::green : Colour::red, all->verdict),
             all->summary, all->table);
  if (options.json) fmt::print("{}\n", reports::json_text(all->json, 2));

  using Status = reports::TestCase::Status;
  reports::TestCase test{.name = "all shards", .status = Status::passed, .message = all->summary};
  if (all->code != ExitCode::ok) {
    test.status =
        all->json.value("violated", harness::JsonValue()) == true ? Status::failure : Status::error;
    test.type = all->verdict;
  }
  return tell_ci(options.ci, "app", std::span(&test, 1), 0, all->code);
}

}  // namespace faultline::cli
