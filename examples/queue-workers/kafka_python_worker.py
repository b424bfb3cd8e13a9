"""A queue worker with kafka-python. Arguments: BOOTSTRAP VIEW"""
import os, signal, sys, threading, time
from concurrent.futures import ThreadPoolExecutor, wait
from kafka import KafkaConsumer, KafkaProducer

JOB_SECONDS = float(os.environ.get("JOB_SECONDS", 0))
RENEW_SECONDS = float(os.environ.get("RENEW_SECONDS", 5))  # at most a third of the lock
API_VERSION = (2, 5)  # kafka-python otherwise fails, or guesses too old a version, if a broker is slow to answer

bootstrap, view = sys.argv[1:]
producer = KafkaProducer(bootstrap_servers=bootstrap, api_version=API_VERSION, retries=100)
# Without a group id, the consumer reads all partitions.
consumer = KafkaConsumer(view, bootstrap_servers=bootstrap, api_version=API_VERSION)


def say(line):
    print(line + "\n", end="", flush=True)  # one write, because several threads print


def work(value):
    try:
        time.sleep(JOB_SECONDS)
        say(f"result {100 / int(value)}")
        return "accept"
    except ValueError:
        return "reject"
    except Exception:
        return "release"


def receive(seconds):
    return [job for batch in consumer.poll(timeout_ms=1000 * seconds).values() for job in batch]


def header(job, name):
    return dict(job.headers)[name]


def answer(job, outcome):
    """Does not wait, so that a broker that is down delays no renewals at the others."""
    receipt = header(job, "queue-receipt")

    def report(error):
        if outcome == "renew":
            (lost.add if error else lost.discard)(receipt)
            return
        lost.discard(receipt)
        if error:
            print("the job may come again:", error, file=sys.stderr)
        else:
            text = (job.value or b"").decode(errors="replace")
            say(f"{outcome} {text} attempt {int(header(job, 'queue-delivery-count'))}")

    sent = producer.send(view, partition=job.partition, key=receipt, value=outcome.encode())
    sent.add_callback(lambda _: report(None)).add_errback(report)


stopping = threading.Event()
for number in (signal.SIGINT, signal.SIGTERM):
    signal.signal(number, lambda *_: stopping.set())

# The jobs run on another thread, so that this thread can renew the locks, also of the jobs that wait.
pool = ThreadPoolExecutor(max_workers=1)
jobs = {}  # by partition and offset; the first job is running, and the others wait
lost = set()  # the receipts whose renewal has failed
running = None
renewed = time.monotonic()
while True:
    if jobs and not running and not stopping.is_set():
        first = next(iter(jobs))
        if header(jobs[first], "queue-receipt") in lost:
            answer(jobs.pop(first), "return")  # another worker may have the job by now
        else:
            running = pool.submit(work, jobs[first].value)
    finished = running and wait([running], timeout=0.1).done
    for job in receive(0 if running else 0.1):
        # A new leader delivers a job again. Only its receipt changes then.
        jobs[job.partition, header(job, "queue-offset")] = job
    if stopping.is_set() and (finished or not running):
        break
    if finished:
        answer(jobs.pop(first), running.result())
        running = None
    if time.monotonic() - renewed >= RENEW_SECONDS:
        renewed = time.monotonic()
        for job in jobs.values():
            answer(job, "renew")

# The consumer closes first, because each answer would let it fetch another job.
consumer.close()
if running:
    answer(jobs.pop(first), running.result())
for job in jobs.values():
    answer(job, "return")
producer.flush(30)
