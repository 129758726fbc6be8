// Resolves a program's paths to files. A decision about a file never depends on how its path is
// spelt.
#pragma once

#include <fcntl.h>

#include <string>

#include "sim/process/container/container.h"
#include "sim/process/thread.h"

namespace faultline::sim::process {

/// Reads a call's path argument, which is relative to the descriptor `directory`. Returns the
/// absolute path, or an empty string if the file has no name.
std::string path_at(const Thread& thread, int directory, Address path);

/// Opens an absolute path with O_PATH, as the program sees it.
Descriptor find_file(const Container& container, const std::string& path);

/// A name in a directory. The file does not have to exist.
struct FileName {
  Descriptor directory;  // The descriptor is not open if the directory does not exist.
  std::string name;
  bool ends_with_slash = false;

  /// Only the name of a directory may end with a slash.
  bool suits(mode_t type) const { return S_ISDIR(type) || !ends_with_slash; }
  /// Returns the file's status without following a symbolic link. All members are zero if there is
  /// no such file.
  struct stat status() const;
  /// Opens the file with O_PATH, without following a symbolic link.
  Descriptor open() const {
    return Descriptor(::openat(directory.number(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  }
};
FileName find_name(const Container& container, const std::string& path);

/// Returns whether the file is a device, a socket or a named pipe of the real machine. Real sockets
/// and named pipes are reachable only through read-only mounts: in an overlay the same name is a
/// different object, which has no peer.
bool leads_to_host(const Descriptor& file, const struct stat& status);

/// Sets the times of the last change and access. They are inputs of the program, so they must not
/// come from the real clock.
void touch(const Descriptor& file, Duration wall);
/// The same with the times of `status`.
void set_times(const Descriptor& file, const struct stat& status);

}  // namespace faultline::sim::process
