#include "harness/campaign/program_files.h"

#include <filesystem>
#include <fstream>

namespace faultline::harness {

void append_note(const std::string& folder, const std::string& name, const std::string& line) {
  std::error_code ignored;
  std::filesystem::create_directories(folder, ignored);
  std::ofstream(folder + "/" + name, std::ios::app) << line << '\n';
}

}  // namespace faultline::harness
