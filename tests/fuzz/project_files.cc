// Feeds the same bytes to the readers of faultline.toml, and of all that `init` reads.
#include "app/init/api_documents.h"
#include "app/init/complaints.h"
#include "app/init/sample_search.h"
#include "app/init/samples.h"
#include "app/project/compose.h"
#include "app/project/dockerfile.h"
#include "app/project/project_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline::harness;
  const std::string text(reinterpret_cast<const char*>(data), size);
  const auto read = [&](const std::filesystem::path& path) {
    return path.extension() == ".yaml" ? std::optional(text) : std::nullopt;
  };
  static_cast<void>(read_compose({"compose.yaml"}, {{"A", "b"}}, read));
  static_cast<void>(parse_env_file(".env", text, {}));
  static_cast<void>(samples_in("orders.json", text));
  static_cast<void>(built_command({.name = "a", .context = "/none"}, text));

  const ProjectText files[] = {{"api.yaml", text}, {"test_a.py", text}, {"a.go", text}};
  static_cast<void>(routes_in_open_api(files[0], "http://a:1"));
  static_cast<void>(messages_in_async_api(files[0], "a"));
  static_cast<void>(guess_routes(files));
  static_cast<void>(SampleSearch(files).samples_for("a"));
  static_cast<void>(corrected_template(text.substr(0, text.find('\n')), std::vector{text}));

  const ProjectOption options[] = {{"--with", ProjectOption::Type::list}, {"--budget"}};
  static_cast<void>(ProjectFile::parse("faultline.toml", text, options));
  return 0;
}
