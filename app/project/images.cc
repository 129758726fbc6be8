#include "app/project/images.h"

#include <re2/re2.h>
#include <algorithm>
#include "base/text.h"
#include "harness/programs/presets.h"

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

// A client has the variables of its server too, and any service may have the port of one on HTTP.
Image image_by_its_use(const ComposeService& service) {
  Image image = image_named(service.image);
  image.major.reset();
  const auto is_listener = [](const auto& one) {
    return one.first.ends_with("ADVERTISED_LISTENERS");
  };
  if (std::ranges::any_of(service.values, is_listener))
    return {Image::Role::cluster, image.name, "kafka"};

  for (const ServerKind* kind : server_kinds()) {
    const Result<Program> preset = preset_for(kind->name);
    if (!preset || kind->compose.images.empty()) continue;
    const auto has_one_of = [&](std::string_view names) {
      return std::ranges::any_of(list_items(names), [&](std::string_view name) {
        return service.values.contains(std::string(name));
      });
    };
    const auto is_address = [](const auto& one) {
      return RE2::PartialMatch(one.first, "_(HOST|URL|URI)$");
    };
    const bool has_login = has_one_of(kind->compose.user) || has_one_of(kind->compose.password) ||
                           has_one_of(kind->compose.database);
    const bool has_port =
        std::ranges::count(service.ports, preset->ready.port, &ComposePort::target) > 0;
    const bool may_be_client = !service.ports.empty() || !service.dependencies.empty() ||
                               std::ranges::any_of(service.values, is_address);
    if (has_port ? has_login || !kind->is_over_http : has_login && !may_be_client)
      return {Image::Role::server, image.name, std::string(kind->name)};
  }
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
