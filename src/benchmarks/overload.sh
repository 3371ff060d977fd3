#!/bin/bash
# Measures the successful throughput of three warm nodes that are offered more than their capacity.
#
#   overload.sh <seconds of warm-up> <seconds per measurement> [http-storm] [redis-storm] [patient] [frozen]
#
# In a storm, clients give up after 500 ms and reconnect. The other scenarios use HTTP clients that wait for their
# responses. All scenarios run by default, and each protocol has a warm-up of its own.
#
# After the warm-up, the nodes share core 0 and the load generator has core 1, so that it can keep to its schedule.
#
# Needs target/aitta (or $AITTA), bash 5, curl 7.84, taskset, and a hard limit of at least 20,000 open files. Works in
# target/overload, on ports from 18500 (or $PORT).
set -eu -o pipefail
export LC_ALL=C
[ $# -ge 2 ] || { sed -n 4p "$0"; exit 2; }
cd "$(dirname "$0")/../.."
warmup=$1 seconds=$2 aitta=${AITTA:-target/aitta} port=${PORT:-18500} work=target/overload
shift 2
[ $# -gt 0 ] || set -- http-storm redis-storm patient frozen
for scenario; do
  [[ $scenario =~ ^(http-storm|redis-storm|patient|frozen)$ ]] || { echo "unknown scenario: $scenario" >&2; exit 2; }
done
rm -rf $work
mkdir -p $work
pids=()
trap 'kill -9 "${pids[@]}"; wait 2> /dev/null' EXIT

seeds=$(seq -s , -f 127.0.0.1:%g $((port + 11)) $((port + 13)))
for i in 1 2 3; do
  AITTA_NODE_ID=n$i AITTA_DATA_DIR=$work/n$i AITTA_SEEDS=$seeds AITTA_PORT=$((port + 10 + i)) AITTA_HTTP_PORT=$((port + i)) \
    AITTA_REDIS_PORT=$((port + 20 + i)) JAVA_OPTS='-Xmx512m -XX:+UseSerialGC -XX:NewRatio=1' "$aitta" node > $work/n$i.log 2>&1 &
  pids+=($!)
done
for i in 1 2 3; do
  curl -sf --retry 120 --retry-delay 1 --retry-connrefused -o /dev/null http://127.0.0.1:$((port + i))/health/ready
done

# Runs half reads and half writes over $protocol against the first $1 nodes. A connection retries at once after a refusal.
load() {
  local base=$port
  [ "$protocol" = http ] || base=$((port + 20))
  JAVA_OPTS='-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1' taskset -c 1 "$aitta" load --quiet --protocol "$protocol" \
    --url "$(seq -s , -f "$protocol://127.0.0.1:%g" $((base + 1)) $((base + $1)))" "${@:2}" > $work/last.log
}

# Runs one measurement, in which requests may fail.
measure() {
  load "$@" --no-fill --conflicts keep || true
}

# Prints the successful operations per second of the last measurement.
served() {
  awk '/ a second$/ { print $6 }' $work/last.log
}

# Prints the last measurement under the name $1.
report() {
  awk -v name="$protocol, $1" -v capacity="$capacity" '
    / a second$/ { all = $1 / $4; served = $6 }
    /^failed/ { failures = match($0, /[{].*[}]/) ? substr($0, RSTART, RLENGTH) : "" }
    /^servers/ { nodes = $2 }
    /^this command/ { generator = $3 }
    END {
      printf "%-42s %6d sent/s %6d served/s %4d %%  cores: nodes %.2f, generator %.2f  %s\n",
        name, all, served, 100 * served / capacity, nodes * all / 1e6, generator * all / 1e6, failures
    }' $work/last.log
}

# Confines all threads of the nodes to the cores $1. The second attempt covers a thread that exits during the first.
confine() {
  for pid in "${pids[@]}"; do
    taskset -a -p -c "$1" "$pid" || taskset -a -p -c "$1" "$pid"
  done > /dev/null
}

# Sets $protocol to $1, and $capacity to the operations per second that 64 connections reach.
declare -A warm
use() {
  protocol=$1
  confine 0,1
  [ -n "${warm[$protocol]:-}" ] || load 3 --warmup 0s --duration "${warmup}s"
  warm[$protocol]=yes
  confine 0
  measure 3 --warmup 2s --duration "${seconds}s"
  capacity=$(served)
  report "64 connections"
}

# Offers $1 tenths of the capacity. The remaining arguments are those of measure.
flood() {
  measure "${@:2}" --rate $(($1 * capacity / 10)) --warmup 3s --duration "${seconds}s"
}

# Writes five times a second for $1 seconds over one HTTP connection, and prints how that client has fared.
bystander() {
  curl -s --rate 5/s -X PUT -d x -o /dev/null -w '%{time_total} %{http_code}\n' \
    "http://127.0.0.1:$((port + 1))/v1/buckets/bystander/keys/$RANDOM-[1-$((5 * $1))]" | sort -n | awk '
      { ms[NR] = 1000 * $1; failed += $2 != 204 }
      END { printf "  a client that keeps its connection: %d writes, %d failed, median %d ms\n", NR, failed, ms[int((NR + 1) / 2)] }'
}

# Measures new clients until none of their requests fails and they get half of the capacity. Fails after two minutes.
recovery() {
  local ended=$SECONDS
  while ((SECONDS - ended < 120)); do
    measure 3 --warmup 1s --duration 2s --timeout 2s
    report "2 s that end $((SECONDS - ended)) s after the storm"
    if grep -q '^failed 0' $work/last.log && ((2 * $(served) >= capacity)); then
      return
    fi
  done
  echo "The nodes have not recovered from the storm; see their logs in $work." >&2
  return 1
}

storm() {
  use "$1"
  for tenths in 15 30; do
    bystander $((seconds + 3)) > $work/bystander.log &
    flood $tenths 3 --connections 8000 --timeout 500ms
    report "storm at $((tenths / 10)).$((tenths % 10)) times the capacity"
    recovery
    wait $!
    cat $work/bystander.log
  done
}

# Offers five times the capacity to the first $1 nodes, and appends $2 to the names of the measurements.
patient() {
  for connections in 1200 8000; do
    flood 50 "$1" --connections $connections
    report "$connections connections$2"
  done
}

for scenario; do
  case $scenario in
    http-storm) storm http ;;
    redis-storm) storm redis ;;
    patient)
      use http
      patient 3 ""
      ;;
    frozen)
      use http
      kill -STOP "${pids[2]}"
      patient 2 ", one node frozen"
      kill -CONT "${pids[2]}"
      ;;
  esac
done
