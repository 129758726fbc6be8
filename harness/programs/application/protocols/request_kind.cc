#include "harness/programs/application/protocols/request_kind.h"

#include <algorithm>
#include <vector>
#include "harness/programs/application/kafka/request_probes.h"

namespace faultline::harness {

std::span<const RequestKind* const> all_request_kinds() {
  static const std::vector<const RequestKind*> kinds = [] {
    using namespace request_kinds;
    std::vector<const RequestKind*> all{&sql_commit, &sql_write, &http_write, &redis_write, &tcp};
    for (const RequestProbes& request : request_probes()) all.push_back(&request);
    all.insert(all.end(), {&sql_read, &http_read, &redis_read});
    return all;
  }();
  return kinds;
}

const RequestKind* kind_with_probe(std::string_view name) {
  for (const RequestKind* kind : all_request_kinds()) {
    if (kind->has_probe(name)) return kind;
  }
  return nullptr;
}

}  // namespace faultline::harness
