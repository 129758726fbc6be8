// The parts that the files of this folder give to each other.
#pragma once

#include "app/protocols/error_injector.h"
#include "app/queues/queue_rules.h"

namespace faultline::harness {

std::unique_ptr<WireProtocol> make_amqp_protocol(bool has_queues);
/// Returns whether the encoded properties of a message have the delivery mode 2.
bool is_persistent_in_amqp(std::string_view properties);
std::vector<RequestErrors> amqp_errors();
std::unique_ptr<ErrorInjector> make_amqp_injector(DueErrors& due);
Result<std::unique_ptr<QueueConnection>> connect_to_rabbitmq(const Url& url);

}  // namespace faultline::harness
