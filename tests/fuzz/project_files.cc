// Feeds the same bytes to the readers of Compose files, env files, faultline.toml and samples.
#include "harness/app/project/compose.h"
#include "harness/app/project/project_file.h"
#include "harness/app/project/samples.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline::harness;
  const std::string text(reinterpret_cast<const char*>(data), size);
  const auto read = [&](const std::filesystem::path& path) {
    return path.extension() == ".yaml" ? std::optional(text) : std::nullopt;
  };
  static_cast<void>(read_compose({"compose.yaml"}, {{"A", "b"}}, read));
  static_cast<void>(parse_env_file(".env", text, {}));
  static_cast<void>(samples_in("orders.json", text));

  const ProjectOption options[] = {{"--with", ProjectOption::Type::list}, {"--budget"}};
  static_cast<void>(ProjectFile::parse("faultline.toml", text, options));
  return 0;
}
