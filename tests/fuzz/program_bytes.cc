// Any bytes as a line of a program's input, as a line or a record of its output, and as one of its requests.
#include "base/bytes.h"
#include "broker/protocol/frame.h"
#include "harness/systems/kafka/programs/findings/story.h"
#include "harness/systems/kafka/programs/input/input.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const std::string_view text = as_text({data, size});
  (void)harness::parse_input_line(text, {"in"});

  harness::Program program;
  program.id = "/order/0";
  program.confirms = "sent (.*)|confirmed";
  const harness::Identity identity = harness::Identity::of(program).value();
  (void)identity.of_line(text);
  (void)identity.confirmed_by(text);

  codec::Reader reader(Slice::copy_of(Bytes(data, size)));
  const Result<protocol::RequestHeader> header = protocol::decode_request_header(reader);
  if (!header || !protocol::api_info(header->api_key).has(header->api_version)) return 0;
  if (const auto request = protocol::request_of(header->api_key).decode(reader, header->api_version)) {
    harness::Exchange exchange{.api = header->api_key};
    harness::WireLog(identity).read_request(exchange, *request);
    (void)deed_in(exchange);
  }
  return 0;
}
