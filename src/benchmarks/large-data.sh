#!/bin/bash
# Usage: large-data.sh PROGRAM CASE SCALE [MINUTES]
#
# Starts three nodes of PROGRAM (for example target/aitta), and measures how they cope with gigabytes of data. SCALE
# multiplies the amount of data, so 1 gives the sizes below and 0.1 a tenth of them.
#
#   catch-up          A node stops for 30 s, while a Redis database of 1.5 GB takes 2 MB of writes a second.
#   slow-link         An emptied disk is refilled with 50 MB of a strong bucket, over a link of 20 Mbit/s.
#   refill            An emptied disk is refilled with a million keys of 200 bytes in an eventual bucket.
#   flushdb           500 MB are written to a Redis database, and removed with FLUSHDB.
#   redis-expiry      500 MB are written to a Redis database, and expire.
#   delete            500 MB are written to an eventual bucket, and deleted.
#   expiry            500 MB are written to an eventual bucket, and expire.
#   repair            A node has missed 1 % of a million keys of 1 KiB, and no hints are left.
#   soak              Nodes with 10 GB each, a secret and tokens serve two tenants for MINUTES (default 60). The quiet one
#                     sends 80 requests a second. For one minute in three, the greedy one sends as many as it can on 400
#                     connections. Meanwhile the cluster goes through a continuous backup, a rolling restart, kills, a
#                     declared restore of one node from a volume snapshot, a replaced disk, a join and a leave. Every
#                     acknowledged write is verified, and again after a restore into a new cluster. A table shows each
#                     tenant's failed and late requests by event. Failures at nodes that are not running are called "down".
#
# These environment variables change a case. Variables that begin with AITTA_ reach the nodes.
#
#   VALUE_BYTES       the size of the values, except in the soak
#   WAIT_SECONDS      how long to wait for the result (default 300; in the soak, how long it may overrun, for which two
#                     cores need 3600 at the scale 1)
#   STRONG            if set, refill, delete and expiry use a strong bucket
#   BATCHES           if set, refill loads its keys in batches, which is faster than one request per key
#   LINK_MBITS        the speed of the link to the third node while it recovers
#   KEEP_DATA         if set, the data and the backups are not deleted at the end
#   NODE_OPTS         the nodes' JVM options (default -Xmx512m)
#   NODE_CONFIG       further settings, in the syntax of a configuration file
#
# The exit code is 1 if the result did not arrive in time or a write was lost. The script needs Linux, a JDK, and the
# programs unshare, ip and tc. It runs in a network namespace of its own. The nodes' logs remain in
# target/large-data/CASE, as do their metrics from the soak, and their data is deleted.
set -eu -o pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# = 3 ] || [ $# = 4 ] || { sed -n '2,36s/^# \?//p' "$0" >&2; exit 2; }
exec "$here/launch.sh" LargeData "$2" "$@"
