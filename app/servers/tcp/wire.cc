// A server whose protocol Faultline does not know.

#include <utility>
#include "app/protocols/wire_protocol.h"

namespace faultline::harness {
namespace {

/// A request begins whenever the client resumes sending after
/// the server's turn.
class BurstProtocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    if (std::exchange(awaits_response_, true)) return {};
    return {{.kind = &request_kinds::tcp,
             .text = std::to_string(bytes.size()) + " bytes",
             .data = std::string(bytes),
             .shape = "request"}};
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    if (!std::exchange(awaits_response_, false)) return {};
    return {{.text = std::to_string(bytes.size()) + " bytes", .has_changed_data = true}};
  }

 private:
  bool awaits_response_ = false;
};

}  // namespace

const ServerKind& tcp_kind() {
  static const ServerKind kind{.name = "tcp",
                               .protocol = "tcp",
                               .make_wire = make_reader<BurstProtocol>,
                               .requests = {&request_kinds::tcp}};
  return kind;
}

}  // namespace faultline::harness
