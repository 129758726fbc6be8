// Any bytes as the properties of a broker, a topic, a producer and a consumer, with a zero byte between them. They are refused,
// or give a model on which the standard faults can be planned.
#include "base/bytes.h"
#include "harness/systems/kafka/assess/model.h"
#include "harness/systems/kafka/assess/standard_faults.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  using namespace harness::assess;
  Setup setup;
  std::string_view rest = as_text({data, size});
  for (const Scope scope : {Scope::broker, Scope::topic, Scope::producer, Scope::consumer}) {
    const std::string_view file = rest.substr(0, rest.find('\0'));
    rest.remove_prefix(std::min(rest.size(), file.size() + 1));
    if (!add_properties(setup, scope, "fuzz", file)) return 0;
  }
  const Result<harness::Scenario> model = model_of(setup);
  if (!model) return 0;
  model_rows(setup, *model);
  with_fault(*model, standard_faults()[size % standard_faults().size()], size);
  return 0;
}
