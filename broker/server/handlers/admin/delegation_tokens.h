// The responses of a Kafka broker without delegation.token.secret.key. Kafka lists these APIs even
// then, and clients such as franz-go take a broker that lacks them for Kafka 1.0.
#pragma once

#include "broker/protocol/messages/delegation_tokens.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::CreateDelegationTokenResponse handle(
    HandlerContext context, const protocol::CreateDelegationTokenRequest& request);
protocol::RenewDelegationTokenResponse handle(HandlerContext context,
                                              const protocol::RenewDelegationTokenRequest& request);
protocol::ExpireDelegationTokenResponse handle(
    HandlerContext context, const protocol::ExpireDelegationTokenRequest& request);
protocol::DescribeDelegationTokenResponse handle(
    HandlerContext context, const protocol::DescribeDelegationTokenRequest& request);

}  // namespace faultline
