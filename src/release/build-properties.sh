#!/bin/sh
# Prints the file aitta/build.properties, from which a node reads its version and commit.
# Usage, from the root of the source tree: sh build-properties.sh VERSION COMMIT
# If COMMIT is "auto", the script asks Git. It ignores tags, so that adding one does not change the build.
commit=$2
if [ "$commit" = auto ]; then
  [ -e .git ] && commit=$(git describe --always --dirty --abbrev=12 --exclude '*') || commit=unknown
fi
printf 'version=%s\ncommit=%s\n' "$1" "$commit"
