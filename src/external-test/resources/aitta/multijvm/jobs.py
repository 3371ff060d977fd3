# Celery jobs. Given a number, this script enqueues that many jobs, some with a delay, and then a chord.
# The Celery worker also loads this file to run the jobs.
# Each job prints a line. Payloads are 2 to 50 kB, and every seventh job fails on its first attempt.
import os
import sys
import time

from celery import Celery, chord

app = Celery("jobs", broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])
app.conf.worker_redirect_stdouts = False
app.conf.task_acks_late = True  # Otherwise a job is lost if its worker stops before it has published the retry.
app.conf.broker_transport_options = {"visibility_timeout": 5}  # Redeliver a dead worker's jobs after 5 s.


def payload_of(number):
    return "x" * (50_000 if number % 50 == 0 else 2_000) + str(number)


@app.task(bind=True)
def note(self, number, payload=None):
    if payload is not None:
        assert payload == payload_of(number)
        if number % 7 == 0 and self.request.retries == 0:
            raise self.retry(countdown=1)
    os.write(1, f"done {number}\n".encode())
    return 1


@app.task
def note_all(numbers):
    os.write(1, f"done all {sum(numbers)}\n".encode())


def send(job):
    while True:
        try:
            return job()
        except Exception:  # Errors are expected while the node is down.
            time.sleep(0.1)


if __name__ == "__main__":
    count = int(sys.argv[1])
    for number in range(count):
        send(lambda: note.apply_async((number, payload_of(number)), countdown=1 + number // 10 % 5 if number % 10 == 0 else None))
        print("sent", number, flush=True)
        time.sleep(0.01)
    send(lambda: chord(note.s("part") for _ in range(10))(note_all.s()))
    print("sent all 10", flush=True)
