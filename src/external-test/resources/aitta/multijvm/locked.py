# Four workers increment a number by read-modify-write under a lock until standard input closes.
# The script prints a line for each acknowledged increment, and finally the number of attempts.
import os
import sys
import threading

from django.conf import settings

settings.configure(
    CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]}}
)

from django.core.cache import cache
from redis import RedisError

name = sys.argv[1] + "-locked"
over = threading.Event()
tried = [0] * 4


def add(worker):
    while not over.wait(0.01):
        try:
            with cache.lock(name + "-lock", timeout=10, sleep=0.02):
                number = cache.get(name, 0)
                tried[worker] += 1
                cache.set(name, number + 1, timeout=None)
                print("added\n", end="", flush=True)
        except RedisError:
            pass  # The increment may still have been applied.


workers = [threading.Thread(target=add, args=[worker]) for worker in range(4)]
for one in workers:
    one.start()
sys.stdin.read()
over.set()
for one in workers:
    one.join()
print("tried", sum(tried))
