#include "broker/replica/follower_role.h"

#include <algorithm>

namespace faultline {
namespace {

constexpr Duration first_pause = 5ms;

}  // namespace

// The first pauses are short, because most failures come from a new leader that is not ready yet,
// and clients must wait until that leader's followers have fetched.
void FollowerRole::pause(Time now, Duration longest) {
  last_pause_ = std::min(std::max(2 * last_pause_, first_pause), longest);
  not_before_ = after(now, last_pause_);
}

void FollowerRole::on_response(std::int64_t leader_watermark, std::int64_t leader_start) {
  leader_watermark_ = leader_watermark;
  leader_start_ = leader_start;
}

void FollowerRole::begin_storing(std::int64_t end) {
  stored_end_ = end;
  stage_ = Stage::storing;
}

bool FollowerRole::check_stored(const PartitionLog& log, Time now, Duration longest_pause) {
  if (stage_ != Stage::storing) return false;
  if (log.fenced()) {
    stage_ = Stage::failed;
    return false;
  }
  // If the disk was full, some records were rolled back. The follower fetches them again once the
  // rest of the log is durable.
  const bool taken_back = was_taken_back(log);
  if (taken_back) {
    stored_end_ = log.log_end();
    pause(now, longest_pause);
  }
  if (log.acknowledgeable_end() < stored_end_) return false;
  stage_ = Stage::fetching;
  if (!taken_back) last_pause_ = {};
  return true;
}

}  // namespace faultline
