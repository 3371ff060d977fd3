# Four workers increment two counters in one transaction until standard input closes.
# The script prints a line for each acknowledged increment, and finally the number of attempts.
import os
import sys
import threading

import redis

client = redis.Redis.from_url(os.environ["REDIS_URL"])
over = threading.Event()
tried = [0] * 4


def add(worker):
    while not over.wait(0.01):
        tried[worker] += 1
        try:
            with client.pipeline() as pipeline:
                pipeline.incr(sys.argv[1]).incr(sys.argv[1] + "-too").execute()
            print("added\n", end="", flush=True)
        except redis.RedisError:
            pass  # The increment may still have been applied.


workers = [threading.Thread(target=add, args=[worker]) for worker in range(4)]
for one in workers:
    one.start()
sys.stdin.read()
over.set()
for one in workers:
    one.join()
print("tried", sum(tried))
