#include "harness/app/project/images.h"

#include <re2/re2.h>

namespace faultline::harness {
namespace {

struct ServerImage {
  const char* names;
  const char* scheme;
  const char* substitute = "";
};

constexpr ServerImage server_images[] = {
    {R"(postgres|postgresql(-\d+.*)?)", "postgres"},
    {"postgis|timescaledb(-ha)?|pgvector|citus", "postgres",
     "PostgreSQL with the extensions of this machine"},
    {"mariadb", "mariadb"},
    {"mysql(-server)?|percona(-server)?", "mariadb", "MariaDB"},
    {"redis", "redis"},
    {"valkey|keydb|dragonfly|redis-stack(-server)?", "redis", "Redis"},
    {"rabbitmq", "rabbitmq"},
    {"nats", "nats"},
    {"(cp-)?zookeeper", "zookeeper"},
    {"(cp-)?schema-registry|karapace", "schema-registry"},
    {"minio", "s3"},
    {"localstack", "s3", "MinIO, which has only S3"},
    {"s3mock|seaweedfs|rustfs|garage", "s3", "MinIO"},
    {"opensearch", "opensearch"},
    {"elasticsearch(-oss)?", "opensearch",
     "OpenSearch, which the clients of Elastic refuse since 7.14"},
    {"mongo|mongodb(-community-server)?", "mongodb"},
    {"wiremock|mockserver|mockoon.*|prism", "http",
     "a mock server without its rules; add `responses`"},
};

constexpr const char* kafka_images =
    "kafka(-native|-kraft|-arm)?|cp-(enterprise-)?kafka|cp-server|confluent-local|redpanda";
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

  if (RE2::FullMatch(image.name, kafka_images)) {
    image.role = Image::Role::kafka;
    // Confluent's version 7 has Kafka 3, and its version 8 has Kafka 4.
    if (image.major && image.name.find("kafka") != 0) *image.major -= 4;
    if (image.name == "redpanda") image.major.reset();
  }
  if (RE2::FullMatch(image.name, monitoring_images)) image.role = Image::Role::monitoring;
  for (const ServerImage& server : server_images) {
    if (!RE2::FullMatch(image.name, server.names)) continue;
    image.role = Image::Role::server;
    image.scheme = server.scheme;
    image.substitute = server.substitute;
  }

  // The tag of such an image is Debezium's version, and that of MinIO is a date.
  if (!image.substitute.empty() || image.scheme == "s3" ||
      reference.find("debezium/") != std::string::npos)
    image.major.reset();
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
