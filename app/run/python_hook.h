// Python runs the module sitecustomize before a program. Faultline uses that to load its own code.
#pragma once

#include <string>
#include <string_view>

namespace faultline::harness {

inline constexpr const char* python_hook_file = "sitecustomize.py";

/// Returns the file that runs `code`, and then a sitecustomize that this file hides. Its folder has
/// to be first in PYTHONPATH.
inline std::string python_hook(std::string_view code) {
  return "import os, sys\n" + std::string(code) + R"(
sys.path.remove(os.path.dirname(__file__))
this = sys.modules.pop("sitecustomize")
try:
    import sitecustomize
except ImportError:
    sys.modules["sitecustomize"] = this
)";
}

}  // namespace faultline::harness
