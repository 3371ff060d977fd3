#!/bin/bash
# Measures the successful throughput of three warm nodes that are offered five times their capacity.
#
#   overload.sh <seconds of warm-up> <seconds per measurement>
#
# Needs target/aitta (or $AITTA), curl, and a hard limit of at least 10,000 open files. Works in target/overload, on
# ports from 18500 (or $PORT).
set -eu -o pipefail
[ $# -eq 2 ] || { sed -n 4p "$0"; exit 2; }
cd "$(dirname "$0")/../.."
warmup=$1 seconds=$2 aitta=${AITTA:-target/aitta} port=${PORT:-18500} work=target/overload
rm -rf $work
mkdir -p $work
pids=()
trap 'kill -9 "${pids[@]}"; wait 2> /dev/null' EXIT

seeds=$(seq -s , -f 127.0.0.1:%g $((port + 11)) $((port + 13)))
for i in 1 2 3; do
  AITTA_NODE_ID=n$i AITTA_DATA_DIR=$work/n$i AITTA_SEEDS=$seeds AITTA_PORT=$((port + 10 + i)) AITTA_HTTP_PORT=$((port + i)) \
    JAVA_OPTS='-Xmx512m -XX:+UseSerialGC -XX:NewRatio=1' "$aitta" node > $work/n$i.log 2>&1 &
  pids+=($!)
done
for i in 1 2 3; do
  curl -sf --retry 120 --retry-delay 1 --retry-connrefused -o /dev/null http://127.0.0.1:$((port + i))/health/ready
done

# Runs half reads and half writes against the first $1 nodes. A connection retries at once after a refusal.
load() {
  JAVA_OPTS='-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1' "$aitta" load --quiet \
    --url "$(seq -s , -f http://127.0.0.1:%g $((port + 1)) $((port + $1)))" "${@:2}" > $work/last.log
}

# Prints one measurement, and sets $served to its successful operations per second.
measure() {
  load "${@:2}" --no-fill --conflicts keep --duration "${seconds}s" || true
  served=$(awk '/ a second$/ { print $6 }' $work/last.log)
  awk -v name="$1" -v capacity="${capacity:-$served}" '
    / a second$/ { all = $1 / $4; served = $6 }
    /^failed/ { failures = match($0, /[{].*[}]/) ? substr($0, RSTART, RLENGTH) : "" }
    /^servers/ { nodes = $2 }
    /^this command/ { generator = $3 }
    END {
      printf "%-34s %6d sent/s %6d served/s %4d %%  cores: nodes %.2f, generator %.2f  %s\n",
        name, all, served, 100 * served / capacity, nodes * all / 1e6, generator * all / 1e6, failures
    }' $work/last.log
}

load 3 --warmup 0s --duration "${warmup}s"
measure "64 connections" 3 --warmup 2s
capacity=$served
flood=(--rate $((5 * capacity)) --warmup 3s)
measure "1,200 connections" 3 --connections 1200 "${flood[@]}"
measure "8,000 connections" 3 --connections 8000 "${flood[@]}"
# A short timeout frees each connection sooner, so that more of the scheduled requests are really sent.
measure "8,000 connections, 500 ms timeout" 3 --connections 8000 --timeout 500ms "${flood[@]}"
measure "64 connections again" 3 --warmup 2s
kill -STOP "${pids[2]}"
measure "1,200 connections, one node frozen" 2 --connections 1200 "${flood[@]}"
measure "8,000 connections, one node frozen" 2 --connections 8000 "${flood[@]}"
