#!/bin/bash
# Measures sequential writers on three nodes while the disk of n3 is slow or hangs, and the fsyncs of a lone strong write.
#
#   slow-disk.sh <seconds per measurement>
#
# Needs Linux, target/aitta (or $AITTA), curl and a C compiler. Works in target/slow-disk, on ports from 18500 (or $PORT).
# The ring has 16 ranges (or $RANGES).
set -eu -o pipefail
[ $# -eq 1 ] || { sed -n 4p "$0"; exit 2; }
cd "$(dirname "$0")/../.."
seconds=$1 aitta=${AITTA:-target/aitta} port=${PORT:-18500} work=target/slow-disk
rm -rf $work
mkdir -p $work
cc -shared -fPIC -o $work/slow-fsync.so src/benchmarks/slow-fsync.c
pids=()
trap 'kill -9 "${pids[@]}"; wait 2> /dev/null' EXIT

url() { echo "http://127.0.0.1:$((port + $1))"; }
ready() { curl -s -o /dev/null -w '%{http_code}' "$(url "$1")/health/ready" || true; }
fsyncs() {
  curl -s "$(url 1)/metrics" "$(url 2)/metrics" "$(url 3)/metrics" |
    awk '/^aitta_journal_fsync_seconds_count/ { sum += $2 } END { print sum }'
}

# Runs one sequential writer for each of the buckets $3 on each of the nodes $4, for $2 seconds. $1 labels the results.
measure() {
  local writers=() bucket node
  rm -f $work/*.times
  for bucket in $3; do
    for node in $4; do
      timeout "$2" curl -s --max-time 3 -X PUT -d value -w '%{stderr}%{http_code} %{time_total}\n' \
        "$(url "$node")/v1/buckets/$bucket/keys/$SECONDS-$node-[1-1000000]" >> $work/responses 2> "$work/$bucket-$node.times" &
      writers+=($!)
    done
  done
  wait "${writers[@]}" || true
  for bucket in $3; do
    sort -n -k 2 $work/"$bucket"-*.times | awk -v name="$1, $bucket" -v ready="$(ready 3)" '
      NF == 2 { ms[n++] = 1000 * $2; failed += $1 !~ /^2/ }
      END { printf "%-34s %5d writes %3d failed  p50 %4d ms  p99 %4d ms  readiness of n3: %s\n",
              name, n, failed, ms[int(n / 2)], ms[int(n * 0.99)], ready }'
  done
}

for i in 1 2 3; do
  AITTA_NODE_ID=n$i AITTA_DATA_DIR=$work/n$i AITTA_HOST=127.0.0.1 AITTA_HTTP_PORT=$((port + i)) AITTA_PORT=$((port + 10 + i)) \
    AITTA_RANGES=${RANGES:-16} AITTA_SEEDS=$(seq -s , -f 127.0.0.1:%g $((port + 11)) $((port + 13))) \
    LD_PRELOAD=$PWD/$work/slow-fsync.so FSYNC_DELAY_FILE=$PWD/$work/delay$i "$aitta" node > $work/n$i.log 2>&1 &
  pids+=($!)
done
for _ in $(seq 120); do
  [ "$(ready 1)$(ready 2)$(ready 3)" = 200200200 ] && break
  sleep 1
done
curl -sSf --retry 5 -X PUT -H 'Content-Type: application/json' -d '{"consistency":"strong"}' \
  "$(url 1)/v1/buckets/strong" -o $work/bucket
measure warm-up "$seconds" "strong eventual" "1 2 3"
measure healthy "$seconds" "strong eventual" "1 2 3"

for millis in 0 100; do
  truncate -s $millis $work/delay{1,2,3}
  sleep 1
  before=$(fsyncs)
  measure "all disks +$millis ms" "$seconds" strong 1
  awk -v count=$(($(fsyncs) - before)) 'END { printf "  %.2f fsyncs per write\n", count / NR }' $work/strong-1.times
done

for fault in slow:800 hung:100000000; do
  truncate -s 0 $work/delay{1,2,3}
  sleep 5
  truncate -s "${fault#*:}" $work/delay3
  measure "n3 ${fault%:*}, first 5 s" 5 "strong eventual" "1 2 3"
  measure "n3 ${fault%:*}" "$seconds" "strong eventual" "1 2 3"
done
