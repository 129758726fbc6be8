faultline_component(quorum_wire quorum/wire DEPS raft codec base LIBS fmt::fmt)
faultline_fuzzer(quorum_frames ${PROJECT_SOURCE_DIR}/tests/fuzz/quorum_frames.cc DEPS quorum_wire)
