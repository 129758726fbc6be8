// Treats arbitrary bytes as a line of a program's input, as a line or a record of its output, and
// as its requests in each protocol.
#include <sstream>

#include "app/explain/stalled_threads.h"
#include "app/protocols/debugger_wire.h"
#include "app/protocols/http2_holder.h"
#include "app/protocols/wire_protocol.h"
#include "app/queues/queue_log.h"
#include "app/records/comparison.h"
#include "app/records/input_line.h"
#include "app/records/rows.h"
#include "app/servers/kafka/wire_log.h"
#include "app/servers/schema-registry/schema_registry.h"
#include "base/bytes.h"
#include "broker/protocol/frame.h"
#include "harness/campaign/secret_mask.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const std::string_view text = as_text({data, size});
  (void)harness::parse_input_line(text, {"in"});

  harness::Program program;
  program.id = "/order/0";
  program.confirms = "sent (.*)|confirmed";
  const harness::Identity identity = harness::Identity::of(program).value();
  (void)identity.of_record({"", "", std::string(text)});
  (void)identity.confirmed_by(text);

  const std::string halves[] = {std::string(text.substr(0, size / 2)),
                                std::string(text.substr(size / 2))};
  for (const harness::ServerKind* kind : harness::server_kinds()) {
    if (kind->make_wire == nullptr) continue;
    const bool has_queues = kind->queues != nullptr && (!kind->has_statements || size % 2 == 0);
    const std::unique_ptr<harness::WireProtocol> wire = kind->make_wire(has_queues);
    if (kind->protocol == "amqp") (void)wire->read_requests({"AMQP\0\0\x09\x01", 8});
    harness::Program server;
    server.protocol = kind->protocol;
    std::optional<harness::QueueLog> log;
    if (has_queues) log.emplace(server, std::set<std::string>{"in"}, identity).add({"in", "a"});
    const auto follow = [&](const auto& messages) {
      for (const auto& message : messages) {
        for (const harness::QueueEvent& event : message.events) log.value().take(event, {});
      }
    };
    for (const bool is_swapped : {false, true}) {
      follow(wire->read_requests(halves[is_swapped ? 1 : 0]));
      follow(wire->read_responses(halves[is_swapped ? 0 : 1]));
    }
    if (log) log->end_connection({});
    std::string from_server(text);
    (void)wire->row_count_request(text);
    (void)wire->take_row_count(from_server);

    // A fault replaces a bulk request, and then its response.
    const std::vector<harness::WireRequest> last = kind->make_wire(false)->read_requests(text);
    if (last.size() != 1 || last.front().items.empty()) continue;
    const std::unique_ptr<harness::WireProtocol> refusing = kind->make_wire(false);
    (void)refusing->read_requests(text);
    if (!refusing->refusing_request({0}, "").empty()) (void)refusing->refusing_response(text);
  }

  for (const auto& [debugger, start] : {std::pair(harness::Debugger::debugpy, "Content-Length: "),
                                        {harness::Debugger::jdwp, "JDWP-Handshake"}}) {
    const std::unique_ptr<harness::DebuggerWire> wire = harness::DebuggerWire::of(debugger);
    (void)wire->read_from_debugger(start + halves[0]);
    (void)wire->read_from_program(start + halves[1]);
    (void)wire->is_suspended();
  }

  const std::unique_ptr<harness::WireProtocol> http2 =
      harness::kind_speaking("http")->make_wire(false);
  (void)http2->read_requests(std::string(harness::http2_preface) + halves[0]);
  (void)http2->read_responses(halves[1]);
  harness::Http2Holder holder;
  (void)holder.to_server(halves[0]);
  holder.hold(1);
  (void)holder.to_server(halves[1]);
  (void)holder.release();
  (void)holder.to_program(text);

  harness::SystemTrace system;
  add_printed_operation(system, "client-0", text, {});
  (void)history_lines(system);
  (void)with_request_ids(halves[0], system);

  std::vector<harness::ThreadDump> dumps;
  for (const std::string& half : halves) {
    std::vector<std::string> lines{"Thread 1"};
    std::istringstream stream(half);
    for (std::string line; std::getline(stream, line);) lines.push_back(line);
    (void)harness::dump_of_interrupt(lines);
    dumps.push_back(harness::read_thread_dump(lines, [](auto&, auto) { return std::nullopt; }));
  }
  const auto threads = harness::compare_threads({&dumps[0], 1}, {&dumps[1], 1});
  (void)stacks_of_stall(threads);
  (void)signature_of_stall(threads);

  harness::SecretMask mask;
  mask.add_secret(Secret(halves[0].substr(0, 100)));
  for (const char* start : {"", "<?xml "}) (void)mask.masked_document(start + halves[1]);

  harness::InputIds ids;
  ids.add_unique_words(0, halves);
  (void)ids.all_in(text);
  (void)harness::rows_in(halves, true, program);
  (void)harness::without_times(text, {});
  (void)harness::verb_of_row(harness::shape_of(harness::one_line(text, size), size % 2 == 0));
  harness::Assertions assertions;
  read_assertions(text, assertions);
  harness::SchemaRegistry registry;
  (void)registry.respond({.method = "POST", .target = "/subjects/s/versions", .body = halves[0]});
  (void)registry.respond({.method = "GET", .target = halves[1]});

  harness::Program plain;
  plain.writes = {"out"};
  const harness::WrittenRecord records[] = {{"out", "", halves[0]}, {"out", "", halves[1]}};
  (void)with_comparisons(harness::Identity::of(plain).value(), plain,
                         {{records, 1}, {records + 1, 1}});

  codec::Reader reader(Slice::copy_of(Bytes(data, size)));
  const Result<protocol::RequestHeader> header = protocol::decode_request_header(reader);
  if (!header || !protocol::api_info(header->api_key).has(header->api_version)) return 0;
  if (const auto request =
          protocol::request_of(header->api_key).decode(reader, header->api_version)) {
    harness::WireLog log(identity);
    log.keeps_contents = true;
    log.read_request(log.exchanges.emplace_back(harness::Exchange{.api = header->api_key}),
                     *request);
    harness::AppTrace trace(identity);
    trace.starts.push_back({"app-0"});
    (void)log.request(trace, 0);
  }
  return 0;
}
