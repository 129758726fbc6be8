# The compiler, the libraries and the test tools from conda-forge, for any Linux with glibc 2.34 or
# newer, and without root. ./dev makes this environment by itself: docs/installing.md.
name: faultline
channels:
  - conda-forge
  - nodefaults
dependencies:
  - clangxx 22.*
  - libstdcxx-devel_linux-64 >=16  # On arm64, this is libstdcxx-devel_linux-aarch64.
  - sysroot_linux-64 2.34.*  # On arm64, this is sysroot_linux-aarch64.
  - binutils  # The compiler brings ar only under a prefixed name, which CMake does not find.
  - cmake >=4.4
  - ninja
  - pkg-config
  - ccache
  - mold
  - nodejs >=26  # Its npm installs dygraphs.

  # cmake/libraries.txt says which part needs each of these.
  - libboost-devel >=1.81
  - fmt
  - nlohmann_json
  - cli11
  - zlib
  - snappy
  - openssl >=3
  - isa-l
  - lz4-c
  - zstd
  - tomlplusplus
  - yaml-cpp
  - nettle
  - libseccomp
  - re2
  - liburing
  - libnghttp2
  - libhiredis

  # ./dev test
  - catch2
  - rapidcheck
  - python 3.15.*  # Its libraries are in tests/requirements.txt.
  - kafkacat
