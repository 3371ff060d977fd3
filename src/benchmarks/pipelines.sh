#!/bin/bash
# Measures pipelined writes on Aitta and on one Redis server with "appendfsync always", alternately, and then imports.
#
#   pipelines.sh <nodes of Aitta> <rounds> [<commands per measurement>]
#
# Prints commands per second. Round 0 warms up the JVM. Needs target/aitta (or $AITTA), curl, and Debian's redis-server
# and redis-tools. Works in target/pipelines, on ports from 18400 (or $PORT).
set -eu -o pipefail
[ $# -ge 2 ] || { sed -n 4p "$0"; exit 2; }
cd "$(dirname "$0")/../.."
nodes=$1 rounds=$2 count=${3:-100000} aitta=${AITTA:-target/aitta} port=${PORT:-18400} work=target/pipelines
rm -rf $work
mkdir -p $work
pids=()
trap 'kill -9 "${pids[@]}"; wait 2> /dev/null' EXIT

redis-server --bind 127.0.0.1 --port $port --dir $work --save '' --appendonly yes --appendfsync always > $work/redis.log &
pids+=($!)
seeds=$(seq -s , -f 127.0.0.1:%g $((port + 11)) $((port + 10 + nodes)))
for i in $(seq "$nodes"); do
  AITTA_NODE_ID=n$i AITTA_DATA_DIR=$work/n$i AITTA_HOST=127.0.0.1 AITTA_SEEDS=$seeds AITTA_REPLICAS=$((nodes < 3 ? nodes : 3)) \
    AITTA_REDIS_PORT=$((port + i)) AITTA_PORT=$((port + 10 + i)) AITTA_HTTP_PORT=$((port + 20 + i)) \
    "$aitta" node > $work/n$i.log 2>&1 &
  pids+=($!)
done
url=http://127.0.0.1:$((port + 21))
for _ in $(seq 120); do
  [ "$(redis-cli -p $((port + 1)) set ready 1 2>&1)" = OK ] && break
  sleep 0.5
done

benchmark() {
  redis-benchmark -p "$1" -t set -n "$count" "${@:2}" --csv 2> /dev/null | awk -F '"' '$2 == "SET" { printf "%d", $4 }'
}

# Runs a command that writes $1 keys, and prints keys per second.
rate() {
  local start
  start=$(date +%s%N)
  "${@:2}" > $work/last.log 2>&1 || { cat $work/last.log >&2; return 1; }
  echo $(($1 * 1000000000 / ($(date +%s%N) - start)))
}

# Counts the Raft entries that the first node has committed.
entries() {
  curl -s "$url/metrics" | awk '/^aitta_(raft|log)_entries/ && !seen++ { printf "%d", $2 }'
}

row() {
  awk -v name="$1" -v a="$2" -v r="$3" 'BEGIN { printf "%-26s Aitta %7d  Redis %7d  ratio %.2f\n", name, a, r, a / r }'
}

for round in $(seq 0 "$rounds"); do
  for options in "-P 16" "-c 1 -P 100"; do
    row "round $round: $options" "$(benchmark $((port + 1)) $options)" "$(benchmark $port $options)"
  done
  seq -f "SET key:$round:%.0f value" "$count" | sed 's/$/\r/' > $work/commands
  row "round $round: --pipe" "$(rate "$count" redis-cli -p $((port + 1)) --pipe < $work/commands)" \
    "$(rate "$count" redis-cli -p $port --pipe < $work/commands)"
done

# The keys of "strong" are spread over all ranges, and those of "redis-0" are in one.
curl -sf -X PUT -H 'Content-Type: application/json' -d '{"consistency":"strong"}' "$url/v1/buckets/strong" > /dev/null
keys=$((count / 5))
for round in 0 1; do
  seq -f "{\"key\":\"import-$round-%.0f\",\"value\":\"dmFsdWU=\"}" $keys > $work/keys.ndjson
  for bucket in eventual strong redis-0; do
    before=$(entries)
    speed=$(rate $keys "$aitta" import --url "$url" --restart $bucket $work/keys.ndjson)
    echo "round $round: import of $keys keys into $bucket: $speed keys/s, $(($(entries) - before)) Raft entries"
  done
done
