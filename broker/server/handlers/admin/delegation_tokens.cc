#include "broker/server/handlers/admin/delegation_tokens.h"

#include "broker/server/handlers/authorization.h"

namespace faultline {
namespace {

ErrorCode token_error(const Caller& caller) {
  return caller.principal == "User:ANONYMOUS" ? ErrorCode::delegation_token_request_not_allowed
                                              : ErrorCode::delegation_token_auth_disabled;
}

/// In Kafka, the controller reports that tokens are off, with times of 0. The broker reports the
/// other errors, with times of -1.
std::int64_t token_time_ms(ErrorCode error) {
  return error == ErrorCode::delegation_token_auth_disabled ? 0 : -1;
}

ErrorCode token_creation_error(const HandlerContext& context, const std::string& owner,
                               const std::vector<protocol::TokenPrincipal>& renewers) {
  const ErrorCode error = token_error(context.caller);
  if (error == ErrorCode::delegation_token_request_not_allowed) return error;
  const access::Access rights = access_of(context);
  if (owner != context.caller.principal && !rights.is_unrestricted() &&
      !rights.allows(acl::Operation::create_tokens, acl::ResourceType::user, owner))
    return ErrorCode::delegation_token_authorization_failed;
  for (const protocol::TokenPrincipal& renewer : renewers) {
    if (renewer.principal_type != "User") return ErrorCode::invalid_principal_type;
  }
  return error;
}

}  // namespace

protocol::CreateDelegationTokenResponse handle(
    HandlerContext context, const protocol::CreateDelegationTokenRequest& request) {
  const std::string& caller = context.caller.principal;
  protocol::CreateDelegationTokenResponse response;
  response.principal_type = response.token_requester_principal_type = "User";
  response.principal_name = response.token_requester_principal_name =
      caller.substr(caller.find(':') + 1);
  if (!request.owner_principal_name.value_or("").empty()) {
    response.principal_type = request.owner_principal_type.value_or("");
    response.principal_name = *request.owner_principal_name;
  }

  response.error_code = token_creation_error(
      context, response.principal_type + ":" + response.principal_name, request.renewers);
  response.issue_timestamp_ms = response.expiry_timestamp_ms = response.max_timestamp_ms =
      token_time_ms(response.error_code);
  return response;
}

protocol::RenewDelegationTokenResponse handle(
    HandlerContext context, const protocol::RenewDelegationTokenRequest& /*request*/) {
  const ErrorCode error = token_error(context.caller);
  return {.error_code = error, .expiry_timestamp_ms = token_time_ms(error)};
}

protocol::ExpireDelegationTokenResponse handle(
    HandlerContext context, const protocol::ExpireDelegationTokenRequest& /*request*/) {
  const ErrorCode error = token_error(context.caller);
  return {.error_code = error, .expiry_timestamp_ms = token_time_ms(error)};
}

protocol::DescribeDelegationTokenResponse handle(
    HandlerContext context, const protocol::DescribeDelegationTokenRequest& /*request*/) {
  return {.error_code = token_error(context.caller), .tokens = {}};
}

}  // namespace faultline
