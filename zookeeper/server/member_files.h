// Decides what the `server.N` lines of the voters' files say together, if reconfig is disabled.
//
// Operators change such an ensemble by editing each zoo.cfg and restarting the servers in turn, so
// the files differ for a while. A single file that differs may be the first of a change, or an
// outdated one that a deployment has put back. The two look the same, so one file decides nothing.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "zookeeper/tree/members.h"

namespace faultline::zookeeper {

using ServerIds = std::set<std::int32_t>;
/// The members in each voter's file, by the voter's id. Voters that are down or have reconfig
/// enabled are missing.
using MemberFiles = std::map<std::int32_t, Members>;

ServerIds participants_of(const Members& members);

/// Returns the members that /zookeeper/config should have instead of `logged`, or nothing if the
/// files do not agree on the participants. They agree if
///
/// - a majority of the voters lists the same participants; or
/// - two or more voters list exactly themselves. This is how an ensemble shrinks to less than a
///   majority, because the file of a server that leaves has to keep that server's own line.
///
/// Each server then gets the line that most of the agreeing files have for it. Pure.
std::optional<Members> agreed_members(const Members& logged, const ServerIds& voters,
                                      const MemberFiles& files);

}  // namespace faultline::zookeeper
