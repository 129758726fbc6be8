# The compiler and the libraries from conda-forge, for users without root and for systems other than
# Debian. environment.yml lists them. tools/packages.sh sources this file.
# shellcheck shell=bash disable=SC2034

DYGRAPHS_VERSION=2.2.2

# Prints nothing if there is none.
conda_program() {
  { type -P micromamba mamba conda "${MAMBA_EXE:-}" "${CONDA_EXE:-}" || true; } | sed -n 1p
}

# Whether the user has activated an environment that was made from environment.yml.
is_conda_active() {
  compgen -G "${CONDA_PREFIX:-/nowhere}/conda-meta/isa-l-*" >/dev/null &&
    compgen -G "$CONDA_PREFIX/conda-meta/clangxx-*" >/dev/null
}

has_conda_environment() { [[ -d $ROOT/build/conda ]] || is_conda_active; }

# Makes build/conda, unless it is up to date.
create_conda_environment() {
  local prefix=$ROOT/build/conda wanted=$ROOT/environment.yml program
  ! cmp -s "$wanted" "$prefix/environment.yml" || return 0
  program=$(conda_program)
  [[ -n $program ]] || die "this needs micromamba, mamba or conda in PATH: docs/installing.md"
  if [[ ! -d $prefix ]] && compgen -G "$ROOT/build/*/CMakeCache.txt" >/dev/null; then
    die "build/ was made with the system's compiler. Remove that folder, and try again."
  fi

  say "installing the compiler and the libraries of environment.yml into build/conda"
  rm -rf "$prefix"
  "$program" env create --yes --quiet --prefix "$prefix" --file "$wanted" >&2 ||
    die "${program##*/} could not make the environment"
  cp "$wanted" "$prefix/environment.yml"
}

use_conda() {
  if ! is_conda_active; then
    (locked conda && create_conda_environment)
    export CONDA_PREFIX=$ROOT/build/conda
    PATH=$CONDA_PREFIX/bin:$PATH
  fi
  export CC=$CONDA_PREFIX/bin/clang CXX=$CONDA_PREFIX/bin/clang++ CMAKE_PREFIX_PATH=$CONDA_PREFIX

  # conda-forge lacks the library that draws the plots of a report, and has kcat by its old name.
  [[ -d $CONDA_PREFIX/lib/node_modules/dygraphs ]] ||
    npm install --global --silent --prefix "$CONDA_PREFIX" "dygraphs@$DYGRAPHS_VERSION" >&2 ||
    say "npm could not install dygraphs, so reports will have no plots"
  [[ -e $CONDA_PREFIX/bin/kcat ]] || ln -s kafkacat "$CONDA_PREFIX/bin/kcat"
}
