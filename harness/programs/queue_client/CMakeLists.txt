faultline_component(queue_client harness/programs/queue_client COLD
  DEPS programs
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json
    PkgConfig::rabbitmq PkgConfig::hiredis PkgConfig::nats PkgConfig::nettle)
