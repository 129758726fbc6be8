// Treats arbitrary bytes as a message. The first byte selects the message type or a whole request
// frame, and the second byte selects the version. A decoded message must survive being encoded and
// decoded again.
#include "base/check.h"
#include "broker/protocol/any_message.h"
#include "broker/protocol/frame.h"

namespace {

using namespace faultline;
using namespace faultline::protocol;

void check_message(const AnyMessage& kind, const Slice& body, Version version) {
  Reader reader(body);
  reader.be_lenient();  // Decode leniently, like a broker. The second decoding is strict.
  const Result<AnyMessage::Object> message = kind.decode(reader, version);
  if (message.has_error()) {
    ENSURE(message.error() == Errc::truncated || message.error() == Errc::malformed ||
           message.error() == Errc::too_large);
    return;
  }
  Reader strict(kind.encode(*message, version));
  const Result<AnyMessage::Object> again = kind.decode(strict, version);
  ENSURE(again.has_value());
  ENSURE(equal_values(kind.type, again->get(), message->get()));
  ENSURE(!kind.print(*message, version).empty());
}

void check_frame(const Slice& frame) {
  Reader reader(frame);
  const Result<RequestHeader> header = decode_request_header(reader);
  if (header.has_error() || !api_info(header->api_key).has(header->api_version)) return;
  check_message(request_of(header->api_key), reader.rest(), header->api_version);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2) return 0;
  const Slice body = Slice::copy_of(Bytes(data + 2, size - 2));
  const std::size_t choice = data[0] % (2 * apis.size() + 1);
  if (choice == 2 * apis.size()) {
    check_frame(body);
    return 0;
  }
  const ApiInfo& api = apis[choice % apis.size()];
  check_message(
      choice < apis.size() ? request_of(api.key) : response_of(api.key), body,
      static_cast<Version>(api.min_version + data[1] % (api.max_version - api.min_version + 1)));
  return 0;
}
