#include "harness/systems/kafka/client_errors.h"

namespace faultline::harness {

void ClientErrors::add(UnexpectedError error) {
  variants_.emplace(error.node, error.variant);
  unexpected_.push_back(std::move(error));
}

void ClientErrors::add_once(UnexpectedError error) {
  if (!variants_.contains({error.node, error.variant})) add(std::move(error));
}

void ClientErrors::note(const client::ClientError& error) {
  codes_.try_emplace(to_string(error), code_name(error));
}

std::string ClientErrors::code_of(const std::string& text) const {
  const auto code = codes_.find(text);
  return code == codes_.end() ? text : std::string(code->second);
}

}  // namespace faultline::harness
