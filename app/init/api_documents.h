// Reads the inputs of a service from its OpenAPI or AsyncAPI document, and guesses routes without
// one. Pure.
//
// Sources: OpenAPI 2.0 and 3.1, AsyncAPI 2.6 and 3.0. A reference to another file is not followed.
#pragma once

#include <span>

#include "app/explain/settings.h"
#include "app/init/samples.h"

namespace faultline::harness {

/// Where FastAPI, springdoc, NestJS, swag and Quarkus serve the document by default.
inline constexpr const char* served_documents[] = {
    "/openapi.json",  "/v3/api-docs",  "/v2/api-docs",      "/api-json", "/docs-json",
    "/api/docs-json", "/swagger.json", "/swagger/doc.json", "/q/openapi"};

/// Returns the operations that write, with those that need no id in their path first. `origin` is a
/// text such as "http://localhost:8080". Any other document than OpenAPI has none.
std::vector<InputCandidate> routes_in_open_api(const ProjectText& document,
                                               const std::string& origin);

/// Returns the messages that an AsyncAPI document has for an item of `reads`.
std::vector<Sample> messages_in_async_api(const ProjectText& document, const std::string& input);

/// Returns paths that the code or the documents name for POST. A request has to confirm each.
std::vector<std::string> guess_routes(std::span<const ProjectText> files);

}  // namespace faultline::harness
