# The tools that Debian has only in releases that are too old: CMake, GCC, Python, Go, Java and
# Node.js. One that is in PATH and is new enough is used. Otherwise it comes from conda-forge, into
# build/tools. tools/packages.sh sources this file.
# shellcheck shell=bash disable=SC2034

# need_tool NAME MINIMUM PROGRAM PACKAGE: puts that release or a newer one into PATH. PROGRAM prints
# the version, and PACKAGE is what conda-forge is asked for.
need_tool() {
  local name=$1 minimum=$2 program=$3 package=$4 prefix=$ROOT/build/tools/$1-$2
  if [[ ! -e $prefix/installed ]]; then
    ! has_version "$minimum" "$program" || return 0
    [[ -n $(conda_program) ]] ||
      die "this needs $name $minimum or newer in PATH, or micromamba to install it with"
    (locked tools && install_tool "$prefix" "$package") ||
      die "conda-forge did not provide '$package'. Put $name $minimum or newer into PATH."
  fi
  PATH=$prefix/bin:$PATH
}

install_tool() {
  [[ ! -e $1/installed ]] || return 0
  say "installing '${*:2}' from conda-forge into ${1#"$ROOT"/}"
  rm -rf "$1"
  "$(conda_program)" create --yes --quiet --prefix "$1" --override-channels --channel conda-forge \
    "${@:2}" >&2 && touch "$1/installed"
}

# install_gcc_libraries ARCH: GCC's C++ library and start-up code, without its compiler.
install_gcc_libraries() {
  local prefix=$ROOT/build/tools/gcc-libraries-$1 platform=linux-${1/x86_64/64}
  [[ ! -e $prefix/installed ]] || return 0
  [[ -n $(conda_program) ]] ||
    die "this needs GCC 16 or newer for $1, or micromamba to install its C++ library with"
  (locked tools && install_tool "$prefix" lib{stdcxx,gcc}-devel_"$platform>=16") ||
    die "conda-forge did not provide the C++ library of GCC 16 for $1"
}

# Tells CMake where clang finds the C++ library of GCC 16: cmake/StandardLibrary.cmake.
need_gcc_libraries() {
  local archives
  if has_version 16 g++; then
    archives=("$(g++ -print-libgcc-file-name)")
  else
    install_gcc_libraries "$HOSTTYPE"
    archives=("$ROOT/build/tools/gcc-libraries-$HOSTTYPE"/lib/gcc/*/*/libgcc.a)
  fi
  export FAULTLINE_GCC_DIR=${FAULTLINE_GCC_DIR:-${archives[0]%/*}}
}

# Go 1.21 and later fetch the release that a go.mod names by themselves.
need_go() { need_tool Go 1.21 go_version 'go-nocgo>=1.26'; }
go_version() { go version; }

need_java() {
  need_tool Java 25 javac 'openjdk>=25'
  local release=3.10.3 home
  home=$ROOT/build/tools/apache-maven-$release
  if [[ ! -x $home/bin/mvn ]]; then
    ! has_version 3.10 mvn || return 0
    # conda-forge has only an older Maven, which can fetch this one.
    need_tool Maven 3.9 mvn 'maven>=3.9'
    (locked tools && mvn --batch-mode --quiet dependency:unpack -DoutputDirectory="${home%/*}" \
      -Dproject.basedir="${home%/*}" -Dmdep.overWriteReleases \
      -Dartifact="org.apache.maven:apache-maven:$release:tar.gz:bin"
    ) >&2 || die "could not fetch Maven $release. Put Maven 3.10 or newer into PATH."
  fi
  PATH=$home/bin:$PATH
}

need_node() { need_tool Node.js 26 node 'nodejs>=26'; }

# Installs ESLint, TypeScript and axe-core, again if tools/javascript has changed.
need_javascript_checks() {
  need_node
  local folder=$ROOT/build/tools/javascript wanted
  wanted=$(cat "$ROOT"/tools/javascript/*)
  (
    locked tools
    [[ $(cat "$folder/installed" 2>/dev/null) != "$wanted" ]] || exit 0
    say "installing tools/javascript/package.json from npm into build/tools/javascript"
    rm -rf "$folder" && mkdir -p "$folder" && cp "$ROOT"/tools/javascript/* "$folder"
    npm install --prefix "$folder" --silent --ignore-scripts --no-audit --no-fund >&2
    printf '%s\n' "$wanted" >"$folder/installed"
  )
}

need_python() {
  local minimum
  minimum=$(<"$ROOT/.python-version")
  need_tool Python "$minimum" python3 "python=$minimum"
}

# Puts build/python first into PATH, and sets PYTHON to its interpreter. It is a virtual environment
# with tests/requirements.txt, and is made anew if that file or the release of Python has changed.
need_python_libraries() {
  local folder=$ROOT/build/python wanted
  PYTHON=$folder/bin/python3
  wanted=$(cat "$ROOT/.python-version" "$ROOT/tests/requirements.txt")
  (
    locked python
    [[ ! -x $PYTHON || $(cat "$folder/installed" 2>/dev/null) != "$wanted" ]] || exit 0
    rm -rf "$folder"  # Its python3 may be first in PATH.
    need_python
    say "installing tests/requirements.txt from PyPI into build/python"
    python3 -m venv "$folder" >&2
    "$PYTHON" -m pip install --quiet --disable-pip-version-check --only-binary :all: \
      --requirement "$ROOT/tests/requirements.txt" >&2
    printf '%s\n' "$wanted" >"$folder/installed"
  )
  PATH=$folder/bin:$PATH
}
