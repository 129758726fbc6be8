faultline_component(formats checkers/formats
  SUBFOLDERS . convert read write
  DEPS base checkers linearizability isolation messaging)
faultline_fuzzer(history_jsonl ${PROJECT_SOURCE_DIR}/tests/fuzz/history_jsonl.cc
  DEPS formats log_checker
  SEEDS history)
foreach(format edn json log porcupine sessions)
  faultline_fuzzer(history_${format} ${PROJECT_SOURCE_DIR}/tests/fuzz/history_${format}.cc
    DEPS formats)
endforeach()
# It takes in all names of checkers/linearizability, which those of its neighbours would collide
# with.
set_source_files_properties(operation_syntax.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
