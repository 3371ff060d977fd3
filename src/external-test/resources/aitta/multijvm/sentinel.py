# Adds numbers to a set on the master found through Sentinel, and prints each acknowledged number.
import itertools
import sys
import time

import redis

addresses = [(host, int(port)) for host, port in (address.split(":") for address in sys.argv[1].split(","))]
master = redis.Sentinel(addresses, socket_timeout=10).master_for("mymaster")
for number in itertools.count():
    try:
        master.sadd(sys.argv[2], number)
        print("added", number, flush=True)
    except redis.RedisError:
        pass  # The next command discovers the master again.
    time.sleep(0.02)
