// How `faultline conformance` follows the conformance tests that an admin with `once` runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace faultline::harness {

/// What became of one conformance test.
struct TestResult {
  enum class Outcome : std::uint8_t {
    passed,
    differs,  // It has passed, with a response of Apache Kafka's where that differs from ours.
    failed,
    unsupported,  // The brokers do not list a request that it needs.
    skipped,      // It needs another cluster, or another setting.
    undecided,    // A request had no usable response.
  };

  std::string name;
  Outcome outcome = Outcome::passed;
  std::string detail{};
  bool has_broken_cluster = false;  // The later tests need new brokers.
};

struct TestSeries {
  /// The index of the test to begin with, if the caller can go on in another run. See
  /// KafkaDeployment::run_tests().
  std::optional<std::size_t>* next = nullptr;
  std::function<void(const TestResult&)> on_result = [](const TestResult&) {};
};

}  // namespace faultline::harness
