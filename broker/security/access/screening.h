// Screening: gives an API's access rule the decoded request, the sender's permissions and a way to
// call the handler.
//
// A rule removes the parts of a request that the sender may not do, lets the handler serve the
// rest, and adds the errors to the response. It also removes the entries of a listing that the
// sender may not see. So handlers need not know about ACLs.
#pragma once

#include <type_traits>
#include <utility>
#include <vector>

#include "broker/client/calls.h"
#include "broker/security/access/access.h"

namespace faultline::access {

template <class Request>
class Screening {
 public:
  using Response = client::ResponseTo<Request>;

  /// `handler()` responds to `decoded`, including any changes that the rule has made. All arguments
  /// outlive this object.
  template <class Handler>
  Screening(const Access& sender, Request& decoded, codec::Version api_version,
            const Handler& handler)
      : access(sender),
        request(decoded),
        version(api_version),
        handler_(&handler),
        call_([](const void* erased) -> Response {
          return (*static_cast<const Handler*>(erased))();
        }) {}

  /// Calls the handler. May suspend.
  Response serve() const { return call_(handler_); }
  /// Like serve(), but returns an empty response if the rule has removed all elements from the
  /// request.
  template <class Kept, class Denied>
  Response serve_rest(const Kept& kept, const Denied& denied) const {
    return kept.empty() && !denied.empty() ? Response() : serve();
  }

  const Access& access;
  Request& request;
  const codec::Version version;

 private:
  const void* handler_;
  Response (*call_)(const void* handler);
};

template <class Request>
using Rule = client::ResponseTo<Request> (*)(const Screening<Request>& screening);

/// Returns the response of `handler()`. Applies `rule` unless the sender is unrestricted.
template <class Request, class Handler>
client::ResponseTo<Request> screen(std::type_identity_t<Rule<Request>> rule, const Access& access,
                                   Request& request, codec::Version version,
                                   const Handler& handler) {
  return access.is_unrestricted() ? handler() : rule({access, request, version, handler});
}

template <class Element>
struct Denied {
  Element element;
  ApiError why;
};

/// Removes and returns the elements for which `check(element)` returns an error. May suspend.
template <class Element, class Check>
std::vector<Denied<Element>> take_denied(const Access& access, std::vector<Element>& elements,
                                         const Check& check) {
  std::vector<Element> kept;
  std::vector<Denied<Element>> denied;
  for (Element& element : elements) {
    access.pause();
    if (const Outcome<> allowed = check(element)) {
      kept.push_back(std::move(element));
    } else {
      denied.push_back({std::move(element), allowed.error()});
    }
  }
  elements = std::move(kept);
  return denied;
}

/// Removes from a listing the resources that the sender may not describe. `name` points to an
/// element's name. May suspend.
template <class Element, class Name>
void hide(const Access& access, std::vector<Element>& listing, ResourceType type,
          Name Element::* name) {
  std::erase_if(listing, [&](const Element& element) {
    access.pause();
    return !access.allows(Operation::describe, type, element.*name);
  });
}

}  // namespace faultline::access
