#!/bin/bash
# Benchmarks Aitta and other stores alternately on this machine, with three nodes, three replicas, quorum requests,
# 1 KiB values and 64 concurrent requests. Adds a table to the top of results.md.
#
#   run.sh <comma-separated stores> <rounds> <seconds per measurement> <seconds of warm-up>
#
# Stores: aitta, aitta-strong (a strong bucket), aitta-redis (over the Redis protocol), aitta-learned (on the
# newest Java, with its class archive), etcd, cassandra, redis (a primary with one replica, WAIT 1 after each write).
# Needs target/aitta, and Debian's etcd-server and redis-server; other jars are fetched once. Works in target/benchmarks.
set -eu -o pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# = 4 ] || { sed -n 5p "$0"; exit 2; }
cd "$here/../../.."
lib=target/benchmarks/lib
for part in clients cassandra; do
  [ -d $lib/$part ] || [[ $part = cassandra && $1 != *cassandra* ]] \
    || mvn -B -q -f "$here/pom.xml" -P$part dependency:copy-dependencies -DoutputDirectory="$PWD/$lib/$part" -DincludeScope=runtime
done
exec java -Xms256m -Xmx256m -XX:+UseParallelGC -Dorg.slf4j.simpleLogger.defaultLogLevel=error \
  -cp "$lib/clients/*" "$here/Benchmark.java" "$@"
