// Says which service of a Compose file is the tested program, and what the others are.
#pragma once

#include "app/project/compose_draft.h"
#include "app/project/images.h"

namespace faultline::harness {

Image image_of(const ComposeService& service);

bool has_profile(const ComposeService& service, const ComposeChoices& choices);

/// Returns nullptr if the file does not show which service the draft's command starts.
/// Errors: invalid_argument if the chosen service is unknown.
Result<const ComposeService*> tested_service(const ComposeProject& project,
                                             const ComposeChoices& choices, const Draft& draft);

}  // namespace faultline::harness
