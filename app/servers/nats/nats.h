// The parts that the files of this folder give to each other.
#pragma once

#include "app/protocols/error_injector.h"
#include "app/queues/queue_rules.h"

namespace faultline::harness {

struct NatsOperation {
  std::string name;  // Such as "PUB". The forms with headers have the same name.
  std::string subject{};
  std::string reply{};
  std::string headers{};
  std::string body{};
  std::string subscription{};  // Its id, in a MSG.
  std::size_t bytes = 0;

  bool is_pull() const { return subject.find(".CONSUMER.MSG.NEXT.") != std::string::npos; }
};

/// Returns the first operation, or nothing if it is incomplete.
std::optional<NatsOperation> nats_operation_in(std::string_view bytes);

std::unique_ptr<WireProtocol> make_nats_protocol(bool has_queues);
std::vector<RequestErrors> nats_errors();
std::unique_ptr<ErrorInjector> make_nats_injector(DueErrors& due);
Result<std::unique_ptr<QueueConnection>> connect_to_nats(const Url& url);

}  // namespace faultline::harness
