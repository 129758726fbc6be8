// Treats arbitrary bytes as a __transaction_state record. The record must either be refused or keep
// its meaning when it is written again. A coordinator that has loaded the record must eventually
// become idle.
#include "base/check.h"
#include "broker/coordinator/transaction/transaction_machine.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const Bytes bytes(data, size);
  if (const Result<std::string> id = transaction::decode_key(bytes))
    ENSURE(transaction::decode_key(transaction::encode_key(*id)).value() == *id);
  const Result<transaction::Transaction> transaction = transaction::decode_value(bytes);
  if (!transaction) return 0;
  ENSURE(transaction::decode_value(transaction::encode_value(*transaction)).value() ==
         *transaction);

  transaction::Commons commons{.timeout_max = 60s, .id_expiration = 60s};
  transaction::TransactionMachine machine(commons);
  ENSURE(machine.replay({transaction::encode_key("id"), bytes}).has_value());
  const metadata::ClusterImage image;
  RandomStream random(1);
  transaction::Step step{.now = Time(), .image = image, .random = random};
  machine.loaded(step);
  while (!machine.entries().empty()) {
    if (!machine.take_decisions().empty()) machine.complete(step, "id");
    step.now = machine.next_deadline();
    machine.tick(step);
  }
  ENSURE(commons.bytes == 0);
  return 0;
}
