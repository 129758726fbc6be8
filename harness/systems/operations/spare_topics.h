// The topics that the operator creates, fills, moves and deletes in the procedure `change_topics`.
// Their names come back, so that a new log meets whatever an older one has left.
#pragma once

#include <string>

#include "broker/admin/administration.h"
#include "harness/systems/operations/site.h"

namespace faultline::harness::operations {

/// Creates and fills a spare topic if it does not exist. Otherwise fills, moves or deletes it.
/// `tried` receives the action in words. Suspends. Errors: as client::Admin.
client::ClientResult<> change_spare_topic(Env& env, const admin::Administration& cluster,
                                          const Site& site, RandomStream& random,
                                          std::string& tried);

}  // namespace faultline::harness::operations
