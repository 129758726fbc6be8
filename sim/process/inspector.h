// Inspector connects a supervised machine to a person outside the simulation, who has a debugger or
// a terminal. Whatever that person does is not part of the seed, so the run no longer repeats.
//
// Call all functions outside of any fiber. They take effect when the world next runs.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>

#include "base/result.h"
#include "sim/process/descriptor.h"

namespace faultline::sim::process {

class Inspector {
 public:
  // --- the program of Machine::run() ---

  virtual bool listens(std::uint16_t port) const = 0;
  /// Connects to a port of the program's loopback interface, past the simulated network. `on_data`
  /// is called in a fiber after each turn of the program while the result is readable.
  /// Errors: connection_refused.
  virtual Result<Descriptor> connect(std::uint16_t port, std::function<void()> on_data) = 0;
  /// A program that runs alone does not wait for the world. The time that its work takes is skipped
  /// (Machine::skip_time()), and it works for at most one slice of 100 µs after each wake().
  virtual void set_alone(bool is_alone) = 0;
  /// Makes the program look at its files again.
  virtual void wake() = 0;
  /// Returns whether a program that runs alone has used up its slice.
  virtual bool is_busy() const = 0;

  // --- the last command of Machine::exec() ---

  /// Makes the command look at its files and its signals again.
  virtual void wake_command() = 0;
  /// Returns whether a thread of the command waits for input on that terminal, without a timeout.
  virtual bool is_command_reading(dev_t terminal) const = 0;

 protected:
  ~Inspector() = default;
};

}  // namespace faultline::sim::process
