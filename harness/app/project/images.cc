#include "harness/app/project/images.h"

#include <re2/re2.h>

namespace faultline::harness {
namespace {

constexpr const char* monitoring_images =
    ".*(-ui|-dashboards|-exporter|_exporter)|ui|console|kafdrop|akhq|kowl|cp-enterprise-control-"
    "center|"
    "grafana.*|prometheus|alertmanager|pushgateway|loki|promtail|tempo|mimir|alloy|victoria-"
    "metrics|"
    "vmagent|telegraf|cadvisor|jaeger|all-in-one|zipkin.*|opentelemetry-collector.*|otel-lgtm|"
    "kibana|"
    "pgadmin4?|pgweb|adminer|phpmyadmin|mongo-express|redisinsight|redis-commander|dozzle|"
    "portainer.*";

}  // namespace

Image image_named(const std::string& reference) {
  const std::string last = reference.substr(0, reference.find('@'))
                               .substr(reference.substr(0, reference.find('@')).rfind('/') + 1);
  Image image{.name = last.substr(0, last.find(':'))};
  const std::string tag = last.substr(image.name.size());

  // Strimzi's tags name its own version first, and those of some extensions have "pg16".
  int major = 0;
  if (RE2::PartialMatch(tag, R"((?:kafka-|pg)(\d+))", &major) ||
      RE2::PartialMatch(tag, R"(^:v?(\d+))", &major))
    image.major = major;

  if (RE2::FullMatch(image.name, monitoring_images)) image.role = Image::Role::monitoring;
  for (const ServerKind* kind : server_kinds()) {
    for (const ServerImage& known : kind->compose.images) {
      if (!RE2::FullMatch(image.name, known.names)) continue;
      image.role = kind->cluster != nullptr ? Image::Role::cluster : Image::Role::server;
      image.scheme = kind->name;
      image.substitute = known.substitute;
      image.port = known.port;
      if (image.major) *image.major -= known.versions_ahead;
      if (!known.substitute.empty() || !kind->compose.has_version_in_tag) image.major.reset();
    }
  }

  // The tag of such an image is Debezium's version.
  if (reference.find("debezium/") != std::string::npos) image.major.reset();
  return image;
}

std::string base_image_in(const std::string& dockerfile) {
  static const RE2 from(R"((?im)^FROM\s+(?:--\S+\s+)*(\S+))", RE2::Latin1);
  std::string image;
  re2::StringPiece rest(dockerfile);
  while (RE2::FindAndConsume(&rest, from, &image)) continue;
  return image;
}

}  // namespace faultline::harness
