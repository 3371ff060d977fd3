#!/bin/bash
# Usage: run.sh STORES WORKLOADS ROUNDS SECONDS WARM_UP_SECONDS
#
# Starts three nodes of each store on this machine, measures the stores alternately, and prints a table.
#
#   STORES           a comma-separated list of aitta, secured (Aitta with a secret, a token and TLS), etcd, cassandra and
#                    redis; NAME=PROGRAM adds another build of Aitta
#   WORKLOADS        a comma-separated list of read, mixed, write, paced, strong-read, strong-write, together-read,
#                    together-write, redis-read, redis-write, read-64k, write-64k, read-512k, write-512k and
#                    strong-write-512k; list lone-read, lone-write, lone-strong-read and lone-strong-write, which have
#                    one client, after these
#   ROUNDS           how often each store runs each workload
#   SECONDS          the duration of one measurement
#   WARM_UP_SECONDS  how long a store on a JVM runs each workload before the first round
#
# The first line of progress for each store, "fill", shows the first writes of its cold cluster. NODE_OPTS
# replaces the JVM options of Aitta's nodes, which are -Xms512m -Xmx512m. Aitta runs on the JDK that built it, unless
# JAVA_HOME is set. CASSANDRA_JAVA names the java program for Cassandra, which needs version 17.
#
# The script needs Linux, target/aitta, and the programs openssl, etcd and redis-server if their stores are listed. It
# downloads Cassandra and the client libraries once. The stores keep their data and logs in target/benchmarks.
set -eu -o pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# = 5 ] || { sed -n '2,21s/^# \?//p' "$0" >&2; exit 2; }
cd "$here/../.."
lib=target/benchmarks/lib
for part in clients cassandra; do
  [ -d $lib/$part ] || [[ $part = cassandra && $1 != *cassandra* ]] \
    || mvn -B -q -f "$here/pom.xml" -P$part dependency:copy-dependencies -DoutputDirectory="$PWD/$lib/$part" -DincludeScope=runtime
done
exec java -Xms512m -Xmx512m -XX:+UseParallelGC -Dorg.slf4j.simpleLogger.defaultLogLevel=error \
  -cp "$lib/clients/*" "$here/Benchmark.java" "$@"
