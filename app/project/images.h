// Says what a container image is, from its name or its use. Pure.
#pragma once

#include <optional>
#include <string>
#include "app/model/server_kind.h"
#include "app/project/compose.h"

namespace faultline::harness {

struct Image {
  enum class Role : std::uint8_t {
    unknown,
    cluster,
    server,      // `scheme` names it for `--with`.
    monitoring,  // Also a dashboard. A test does without it.
  };

  Role role = Role::unknown;
  std::string name{};  // Without the registry, the owner and the tag.
  std::string scheme{};
  std::string substitute{};    // What runs in its place, if that is another product.
  int port = 0;                // See ServerImage.
  std::optional<int> major{};  // For a broker, that of Apache Kafka.
};

/// `reference` has the form [REGISTRY/][OWNER/]NAME[:TAG][@DIGEST].
Image image_named(const std::string& reference);

/// Returns the server that the ports and the variables of a service show, or an unknown image.
Image image_by_its_use(const ComposeService& service);

/// Returns the image of the last stage, or an empty text.
std::string base_image_in(const std::string& dockerfile);

}  // namespace faultline::harness
