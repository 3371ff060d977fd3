#!/bin/bash
# Usage: launch.sh CLASS CASE PROGRAM [ARGUMENT...]
#
# Compiles the folder large-data, and runs one of its classes in a new network namespace. The other scripts call this one.
set -eu -o pipefail
here=$(cd "$(dirname "$0")" && pwd)
program=$(realpath -s "$3")
cd "$here/../.."
classes=target/large-data-classes
if [ ! -d $classes ] || [ -n "$(find "$here/large-data" -newer $classes/LargeData.class)" ]; then
  javac -J-XX:TieredStopAtLevel=1 -encoding UTF-8 -Xlint:all -d $classes "$here"/large-data/*.java
fi
# The soak allocates 70 MB a second. With a small heap, its own collections would make many of its requests late.
if [ "$2" = soak ]; then heap='-Xms2g -Xmx2g -Xmn1700m'; else heap=-Xmx256m; fi
export PATH=$PATH:/usr/sbin:/sbin
exec unshare --map-root-user --net sh -c 'ip link set lo up && exec "$@"' - \
  java $heap -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dhttp.maxConnections=32 -Dfile.encoding=UTF-8 -cp $classes \
  -Dcase="$2" "$1" "$program" "${@:4}"
