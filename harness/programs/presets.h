// Presets are the servers that `--with NAME` and `use = "NAME"` can select. Each preset is an
// ordinary [[program]] in app/servers/NAME/server.toml, so a program without `app/` has none.
#pragma once

#include <span>

#include "base/result.h"
#include "harness/programs/program.h"
#include "harness/scenario/built_in_file.h"

namespace faultline::harness {

/// The advice for a user whose program was built without `app/`.
inline constexpr std::string_view how_to_get_app =
    "To get `init`, `app` and `debug`, run `./dev build --app` in the sources, or configure CMake "
    "with -DFAULTLINE_APP=ON. A release has them too.";

/// Sets the presets of this process, before main(). `files` must live until it ends.
void set_presets(std::span<const ScenarioFile> files) noexcept;

/// `word` is a name, or the URL that an application has in its settings:
/// "postgres://shop@db:5432/orders". A URL adds its address, and sets the parameters `user`,
/// `password` and `database` if the preset has them. After "NAME=" the server gets that name.
/// Errors: invalid_argument.
Result<Program> preset_for(std::string_view word);

/// Reads a file that contains only [[program]] tables. Errors: invalid_argument, with the line
/// number in `file`.
Result<std::vector<Program>> read_programs(std::string_view text, std::string_view file);

}  // namespace faultline::harness
