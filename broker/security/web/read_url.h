// read_url(): how OAUTHBEARER gets an issuer's keys, and a client its token. Settings name both by a URL.
//
// The request is one of HTTP/1.0, so the body of the response is all that follows its head, up to the end of the stream.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "runtime/env.h"

namespace faultline::web {

/// A request with this is a POST.
struct Form {
  std::string authorization;  // the value of that header
  std::string fields;         // "NAME=VALUE&...", see form_encoded()
};

/// What a file:, http: or https: URL holds, 1 MiB at most. Redirections are not followed. Suspends.
/// Errors: invalid_argument (the URL, or a status other than 200), malformed, too_large; those of the network and of Secrets.
Result<std::string> read_url(const Env& env, std::string_view url, Time deadline, const Form* form = nullptr);

/// `text` as a value in a form (application/x-www-form-urlencoded).
std::string form_encoded(std::string_view text);

}  // namespace faultline::web
