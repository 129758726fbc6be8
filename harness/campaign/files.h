// Whole files of an artifact, read and written.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::harness {

/// Makes the folder and tries to write in it: a user should not wait for a result that cannot be written down. Errors: io_error.
Result<> prepare_folder(const std::filesystem::path& folder);

/// Makes its folder if there is none. A regular file is replaced in one step: a reader never sees a part of it. Errors: io_error.
Result<> save_text(const std::filesystem::path& path, std::string_view content);

/// The last `bytes` of the file, or all of a shorter one. Errors: io_error.
Result<std::string> load_text(const std::filesystem::path& path, std::size_t bytes = 16 << 20);
/// The same for a file that is named relative to `folder`, or by its whole path.
Result<std::string> load_text_in(const std::string& folder, const std::string& name, std::size_t bytes);

}  // namespace faultline::harness
