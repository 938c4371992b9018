#!/bin/sh
# freeze.sh VERSION: builds a release from the history and lets it write its frozen files, which Freezer.cs describes.
set -eu
RAFT_FREEZE=$1 exec "$(dirname -- "$0")/../../raft" test FreezeSpecs
