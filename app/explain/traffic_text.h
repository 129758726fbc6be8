// Says how the services have run in a baseline, and what has flowed between them. Pure.
#pragma once

#include "app/check/participation.h"
#include "reports/row.h"

namespace faultline::harness {

/// Returns a row for the services, if there are several, and one for each channel. Unless
/// `shows_all` is set, it leaves out the channels that would not fit on a screen.
std::vector<reports::Row> traffic_rows(std::span<const TracedApp> applications, bool shows_all);

/// Returns a text such as "'orders' and 'redis:jobs'".
std::string channel_list(std::span<const ChannelName> channels);

/// Returns a text such as "postgres refused each 'INSERT scans' (120 times): ERROR".
std::string refusal_text(const WriteAttempts& attempts);

}  // namespace faultline::harness
