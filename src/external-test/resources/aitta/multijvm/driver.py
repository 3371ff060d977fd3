"""Executes the requests of ClientDriver with the Python client, each on its own thread."""

import json
import sys
import threading
import traceback
from urllib.parse import quote, unquote

import aitta

client = aitta.Client(deadline=int(sys.argv[1]))
printing = threading.Lock()
watched = set()


def encode(key):
    return quote(key, safe="", errors="surrogateescape")


def describe(read):
    values = [value.text() for value in read.values]
    return {"type": type(read).__name__, "values": values, "hasDelete": read.has_delete, "context": read.context}


def execute(op, bucket, key="", value=None, context=None, once=False, ifAbsent=False):
    key = unquote(key, errors="surrogateescape")
    match op:
        case "GET":
            return describe(client.get(bucket, key))
        case "PUT":
            client.put(bucket, key, value, context=context, if_absent=ifAbsent, once=once)
        case "DELETE":
            client.delete(bucket, key, context=context)
        case "ADD_ITEM":
            client.update(bucket, key, lambda read: ",".join(sorted({value}.union(*(one.text().split(",") for one in read.values)))))
        case "INCREMENT":
            client.increment(bucket, key, once=once)
        case "COMPARE_AND_INCREMENT":
            client.compare_and_update(bucket, key, lambda old: str(int(old.text()) + 1 if old else 1), once=once)
        case "INCREMENT_IN_BATCH":
            batch(aitta.Increment(bucket, key, once=once))
        case "PUT_IN_BATCH":
            batch(aitta.Put(bucket, key, value))
        case "LIST":
            return {"values": [encode(entry.key) for entry in client.list(bucket, strict=True, page_size=5)]}
        case "WATCH":
            for event in client.watch(bucket, since="0"):
                if isinstance(event, aitta.Change):
                    watched.add(encode(event.key))
        case "WATCHED":
            return {"values": list(watched)}
    return {}


def batch(operation):
    (result,) = client.batch([operation])
    if isinstance(result, aitta.AittaError):
        raise result


def respond(number, request):
    try:
        response = execute(**request)
    except aitta.AittaError as error:
        name = type(error).__name__.removesuffix("Error")
        response = {"error": name, "message": str(error), "mayHaveTakenEffect": error.may_have_taken_effect}
    except Exception:
        response = {"error": "Bug", "message": traceback.format_exc()}
    with printing:
        print(number, json.dumps(response), flush=True)


for line in sys.stdin:
    number, request = line.split(" ", 1)
    threading.Thread(target=respond, args=(number, json.loads(request)), daemon=True).start()
