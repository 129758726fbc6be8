#include "broker/node/clock_file.h"

#include <fmt/format.h>

#include "codec/text_checkpoint.h"
#include "runtime/small_files.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

constexpr TracePoint clock_in_doubt{"node.clock_in_doubt", TraceLevel::warning};

constexpr std::string_view clock_file = "last-clock";
constexpr std::size_t clock_file_bytes_max = 4096;
constexpr Duration clock_save_pause = 1h;
// Short runs must add up too, or a doubt would never end.
constexpr Duration doubt_save_pause = 5min;

std::optional<TrustedWall::Reading> reading_in(Bytes file) {
  const Result<codec::CheckpointLines> lines = codec::open_checkpoint(file);
  if (!lines || lines->size() != 1 || lines->front().numbers.size() != 3) return std::nullopt;
  const std::int64_t trusted_ms = lines->front().numbers[0];
  const std::int64_t ahead_ms = lines->front().numbers[1];
  const std::int64_t doubted_ms = lines->front().numbers[2];
  if (ahead_ms < 0 || ahead_ms > Duration::max() / 1ms) return std::nullopt;
  if (trusted_ms < 0 || trusted_ms > Duration::max() / 1ms) return std::nullopt;
  if (doubted_ms < 0 || doubted_ms > TrustedWall::trust_delay / 1ms) return std::nullopt;
  return TrustedWall::Reading{WallTime(trusted_ms * 1ms), ahead_ms * 1ms, doubted_ms * 1ms};
}

}  // namespace

Result<> ClockFile::load(const std::function<std::optional<WallTime>()>& newest_record) {
  const Result<Slice> file =
      read_with_retries(env_.disk, env_.clock, clock_file, clock_file_bytes_max, disk_timeout_);
  if (!file && !content_is_lost(file.error())) return file.error();
  if (file) saved_ = reading_in(*file);
  const std::optional<WallTime> last = saved_ ? saved_->trusted : newest_record();
  if (!last) return {};

  const Time now = env_.clock.now();
  const WallTime wall = env_.clock.wall_now();
  wall_ = TrustedWall(now, wall, saved_.value_or(TrustedWall::Reading{*last}));
  if (wall_.at(now, wall) == wall) return {};
  env_.trace.emit(
      clock_in_doubt,
      {{"why", fmt::format("the clock is {} hours ahead of the last time that this broker knows: "
                           "the broker was down that long, or the clock is wrong",
                           (wall - *last) / 1h)},
       {"effect", "that time does not count towards retention until the broker has run for a day"},
       {"fix", "if the clock is wrong, correct it"}});
  return {};
}

Result<> ClockFile::run() {
  for (;;) {
    const TrustedWall::Reading reading = wall_.read(env_.clock.now(), env_.clock.wall_now());
    const bool is_saved =
        saved_ && reading.doubted_for == saved_->doubted_for &&
        std::chrono::abs(reading.trusted - saved_->trusted) < clock_save_pause / 2;
    if (!is_saved) {
      const std::string line = fmt::format("trusted {} {} {}\n", to_unix_ms(reading.trusted),
                                           reading.ahead / 1ms, reading.doubted_for / 1ms);
      // After a failure the file is older than it could be, which only delays retention.
      if (replace_file(env_.disk, clock_file, codec::seal_checkpoint(line), no_deadline))
        saved_ = reading;
    }
    const bool is_in_doubt = reading.ahead > clock_save_pause;
    TRY(sleep_until(after(env_.clock.now(), is_in_doubt ? doubt_save_pause : clock_save_pause)));
  }
}

}  // namespace faultline
