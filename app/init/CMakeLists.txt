faultline_component(app_init app/init COLD
  DEPS project
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2)
faultline_fuzzer(project_files ${PROJECT_SOURCE_DIR}/tests/fuzz/project_files.cc DEPS app_init)
