# Lets `.ci/run --all` and .ci/nightly go on where an earlier run has stopped. Both source it.
#
# A run writes each test and each step that passes into a journal (tests/support/journal.py), and
# leaves out what the journal has. A journal belongs to one state of the sources, and is removed
# when all has passed. So it is no cache: the next run begins anew.
# shellcheck shell=bash

# Prints Git's hash of the files as they are now, with changes and new files that are not committed.
tree_hash() (
  folder=$(mktemp -d) || exit
  trap 'rm -r "$folder"' EXIT
  cp -p "$(git rev-parse --git-path index)" "$folder/index" &&
    export GIT_INDEX_FILE=$folder/index && git add --all && git write-tree
)

# open_state RUN: sets STATE to the folder in which that run keeps its progress for these sources.
open_state() {
  STATE_HASH=$(tree_hash)
  STATE=$PWD/build/$1-${STATE_HASH:0:12}
  mkdir -p "$STATE"
  trap drop_state_after_edit EXIT
}

# What has passed after an edit says nothing of the files as they were before it.
drop_state_after_edit() {
  [[ -d $STATE && $(tree_hash) != "$STATE_HASH" ]] || return 0
  echo "The files have changed during this run, so it cannot be resumed."
  close_state
}

# open_journal NAME: from now on, the tests use the journal of that name in STATE.
open_journal() {
  export FAULTLINE_JOURNAL=$STATE/$1
  [[ ! -s $FAULTLINE_JOURNAL ]] ||
    echo "Resuming: what is in $FAULTLINE_JOURNAL has passed. Remove its folder to begin anew."
  touch "$FAULTLINE_JOURNAL"
}

# Call this when all has passed.
close_state() { rm -r "$STATE"; }

# Without an open journal, no step has passed before, and none is written down.
has_passed() { [[ -n ${STATE:-} ]] && grep -qP "^$1\t" "$FAULTLINE_JOURNAL"; }
note_passed() { [[ -z ${STATE:-} ]] || printf '%s\t%s\n' "$1" "$2" >>"$FAULTLINE_JOURNAL"; }
