#include "harness/app/trace/request_kind.h"

namespace faultline::harness {

std::vector<const RequestKind*> with_server_requests(RequestKinds of_brokers) {
  using namespace request_kinds;
  std::vector<const RequestKind*> all{&sql_commit,   &sql_write,   &upload_completion, &http_write,
                                      &mongo_commit, &mongo_write, &redis_write,       &tcp,
                                      &publish,      &ack,         &delivery};
  all.insert(all.end(), of_brokers.begin(), of_brokers.end());
  all.insert(all.end(), {&sql_read, &http_read, &mongo_read, &redis_read, &subscribe});
  return all;
}

const RequestKind* kind_with_probe(RequestKinds kinds, std::string_view name) {
  for (const RequestKind* kind : kinds) {
    if (kind->has_probe(name)) return kind;
  }
  return nullptr;
}

}  // namespace faultline::harness
