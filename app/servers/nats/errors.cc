// Gives the errors of JetStream in a failover. The statuses are those of nats-server's client.go
// and consumer.go.
//
//   a stream has no leader       the publish goes to a subject without a subscriber, so the server
//                                responds with "no responders"
//   a consumer has a new leader  likewise for a pull request, whose status is then rewritten
//   a consumer is deleted        the server is asked to delete it. That happens only to an
//                                ephemeral consumer, which ends with its node
#include <fmt/format.h>

#include "app/records/json.h"
#include "app/servers/nats/nats.h"

namespace faultline::harness {
namespace {

constexpr std::string_view no_responders = "No Responders";
constexpr std::string_view leadership_change = "Leadership Change";
constexpr std::string_view consumer_deleted = "Consumer Deleted";
constexpr std::string_view unheard_subject = "$FAULTLINE.UNHEARD";

class NatsErrors final : public ErrorInjector {
 public:
  using ErrorInjector::ErrorInjector;

  void on_event(const QueueEvent& event) override {
    if (event.kind == QueueEvent::Kind::configured && event.is_transient)
      ephemeral_.insert(event.name);
    if (!ephemeral_.contains(event.via) || !due().take(consumer_deleted, &request_kinds::delivery))
      return;

    std::string consumer = std::move(ephemeral_.extract(event.via).value());
    std::ranges::replace(consumer, ' ', '.');
    to_server +=
        fmt::format("PUB $JS.API.CONSUMER.DELETE.{} {} 0\r\n\r\n", consumer, unheard_subject);
    due().note_given(consumer_deleted);
  }

 private:
  void pass_requests(std::string_view& bytes, std::span<WireRequest> requests) override {
    while (const std::optional<NatsOperation> operation = nats_operation_in(bytes)) {
      std::string whole(take_front(bytes, operation->bytes));
      if (operation->name == "CONNECT") {
        const JsonValue options = parse_json(whole.substr(operation->name.size()));
        takes_statuses_ = options.contains("no_responders") && options["no_responders"] == true;
      }
      if (operation->name == "PUB" && !operation->reply.empty() && refuse(*operation, requests))
        whole.replace(whole.find(operation->subject, whole.find_first_of(" \t")),
                      operation->subject.size(), unheard_subject);
      to_server += whole;
    }
  }

  /// Returns whether the request fails.
  bool refuse(const NatsOperation& message, std::span<WireRequest> requests) {
    if (message.is_pull()) {
      if (!takes_statuses_ || !due().take(leadership_change, nullptr)) return false;
      ended_pulls_.insert(message.reply);
      return true;
    }

    const auto request = std::ranges::find(requests, message.reply, &WireRequest::key);
    if (request == requests.end() || request->kind != &request_kinds::publish ||
        !due().take_for(no_responders, *request))
      return false;
    request->events.clear();
    due().note_given(no_responders);  // A client that takes no statuses gets a timeout.
    return true;
  }

  void pass_responses(std::string_view& bytes) override {
    constexpr std::string_view status = "NATS/1.0 409 Leadership Change\r\n\r\n";
    while (const std::optional<NatsOperation> operation = nats_operation_in(bytes)) {
      const std::string_view whole = take_front(bytes, operation->bytes);
      if (!operation->headers.starts_with("NATS/1.0 503") ||
          ended_pulls_.erase(operation->subject) == 0) {
        to_program += whole;
        continue;
      }
      due().note_given(leadership_change);
      to_program += fmt::format("HMSG {0} {1} {2} {2}\r\n{3}\r\n", operation->subject,
                                operation->subscription, status.size(), status);
    }
  }

  bool takes_statuses_ = false;
  std::set<std::string> ephemeral_;    // Each is "STREAM CONSUMER".
  std::set<std::string> ended_pulls_;  // The subjects for their responses.
};

}  // namespace

// A change of the leader hits the next pull request. A client that asks for hundreds of messages at
// once may send none but the one after it has created its consumer.
std::vector<RequestErrors> nats_errors() {
  return {{&request_kinds::publish, {no_responders}, {}, {no_responders}},
          {&request_kinds::delivery, {}, {leadership_change, consumer_deleted}},
          {&request_kinds::subscribe, {}, {leadership_change}}};
}

std::unique_ptr<ErrorInjector> make_nats_injector(DueErrors& due) {
  return std::make_unique<NatsErrors>(due);
}

}  // namespace faultline::harness
