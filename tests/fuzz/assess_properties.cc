// Treats arbitrary bytes as the files of a broker, a topic, a producer and a consumer, separated by
// zero bytes. The files must either be refused or give a model on which the standard faults can be
// planned.
#include "base/bytes.h"
#include "harness/systems/broker/assess/input/setup_reader.h"
#include "harness/systems/broker/assess/model.h"
#include "harness/systems/broker/assess/risks.h"
#include "harness/systems/broker/assess/standard_faults.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  using namespace harness::assess;
  SetupReader reader;
  std::string_view rest = as_text({data, size});
  for (const Scope scope : {Scope::broker, Scope::topic, Scope::producer, Scope::consumer}) {
    const std::string_view text = rest.substr(0, rest.find('\0'));
    rest.remove_prefix(std::min(rest.size(), text.size() + 1));
    if (text.empty()) continue;
    const Result<SettingsFile> file = read_settings_file("fuzz", text, scope);
    if (!file || !reader.add_file("fuzz", *file, scope)) return 0;
  }

  const Result<ReadSetup> read = std::move(reader).finish();
  if (!read) return 0;
  risks_of(read->setup);
  const Result<harness::Scenario> model = model_of(read->setup);
  if (!model) return 0;
  model_rows(read->setup, *model);
  with_fault(*model, standard_faults()[size % standard_faults().size()], size);
  return 0;
}
