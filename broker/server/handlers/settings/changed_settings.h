// Finds out which parts of a request about settings change something, for the broker's log.
//
// Tools such as MirrorMaker 2 send all settings of each topic again every few minutes. They set the
// overrides to their present values, and delete all other keys. Only real changes get a line.
#pragma once

#include <vector>

#include "broker/metadata/image.h"
#include "broker/protocol/messages/alter_configs.h"
#include "broker/protocol/messages/incremental_alter_configs.h"

namespace faultline {

using ChangedSettings = std::vector<protocol::IncrementalAlterConfigsRequest::Resource>;

/// Returns the operations of `request` that differ from `image`, without the resources that have
/// none. A deletion has no value. Call this before the request is carried out. May suspend.
ChangedSettings changed_settings(const metadata::ClusterImage& image,
                                 const protocol::IncrementalAlterConfigsRequest& request);
/// AlterConfigs also deletes each setting that it does not name.
ChangedSettings changed_settings(const metadata::ClusterImage& image,
                                 const protocol::AlterConfigsRequest& request);

}  // namespace faultline
