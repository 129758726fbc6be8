// Treats arbitrary bytes as a broker's file, as its variables, and as each file that they name.
#include "base/bytes.h"
#include "broker/config/startup/read_settings.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const std::string text(as_text(Bytes(data, size)));
  startup::Sources sources;
  sources.in_container = true;
  sources.machine.read_file = [&](const std::string&) { return Result<std::string>(text); };
  if (const auto file = startup::settings_in_file("file", text)) sources.file = *file;
  for (const std::string& entry : startup::words_in(text, "|"))
    sources.machine.variables[entry.substr(0, entry.find('='))] = entry.substr(entry.find('=') + 1);

  if (const auto config = startup::read_settings(sources)) static_cast<void>(config->validate());
  return 0;
}
