// The questions of `init`. Each answer is also an option, so that a script can give it.
#pragma once

#include "app/cli/init/init.h"
#include "app/init/watcher.h"

namespace faultline::cli {

/// Returns false without a terminal.
bool agrees_to_overwrite();

/// Asks for what is missing, and adds the answer to `options`. Without a terminal or an answer, it
/// prints the options that give it, and returns false.
bool ask_for(harness::WatchResult::Lack lack, InitOptions& options);

}  // namespace faultline::cli
