// Gives a draft our servers in place of those of a Compose file, at the same addresses.
#pragma once

#include "app/project/compose_draft.h"
#include "app/project/compose_variables.h"
#include "app/project/images.h"

namespace faultline::harness {

class ServerDrafter {
 public:
  /// Requires: the arguments outlive this object.
  ServerDrafter(const ComposeChoices& choices, VariableDrafter& variables, Draft& draft)
      : choices_(choices), variables_(variables), draft_(draft) {}

  void add_broker(const ComposeService& service, const Image& image);
  void add_server(const ComposeService& service, const Image& image);
  /// Returns whether the service creates any topics or buckets.
  bool add_steps_in(const ComposeService& service, const std::string& script);
  /// Call this last, because a job may come before its server.
  void add_buckets();

 private:
  std::string url_of(const ComposeService& service, const std::string& scheme,
                     const std::string& address);
  void add_initial_files(const ComposeService& service, const std::string& server, bool can_run);

  const ComposeChoices& choices_;
  VariableDrafter& variables_;
  Draft& draft_;

  std::set<std::string> schemes_;
  std::set<std::string> buckets_;
};

}  // namespace faultline::harness
