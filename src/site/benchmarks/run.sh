#!/bin/bash
# Measures Aitta and other stores in turns on this machine: three nodes each, three replicas, quorums, values of 1 KiB,
# 64 requests at once. Writes the table of the page "Benchmarks", and keeps the earlier ones below it.
#
#   run.sh <stores, as aitta,etcd> <rounds> <seconds a measurement> <seconds of warm-up>
#
# Stores: aitta, aitta-strong (a strong bucket), aitta-redis (by its port for clients of Redis), aitta-learned (on the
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
