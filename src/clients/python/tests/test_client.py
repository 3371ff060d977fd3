"""Tests the client against scripted local servers. A slow machine only makes them slower."""

import base64
import json
import os
import re
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import traceback
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import islice
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch
from urllib.parse import parse_qsl

PACKAGE = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(PACKAGE))

import aitta  # noqa: E402
from aitta import _client, _transport  # noqa: E402

LONG = 60  # No step of a passing test takes this many seconds.
TOKEN = "secret-token"


def reply(status, body=b"", **headers):
    """Returns a step of a script. Like the other steps, it is a function of the request handler."""
    body = body if isinstance(body, bytes) else json.dumps(body).encode()

    def step(handler):
        handler.send_response(status)
        for name, value in {"Aitta_Context": "seen", "Content_Length": len(body), **headers}.items():
            handler.send_header(name.replace("_", "-"), value)
        handler.end_headers()
        handler.wfile.write(body)

    return step


def document(status, name):
    return {"type": f"/problems/{name}", "status": status, "detail": "scripted"}


def problem(status, name, **headers):
    return reply(status, document(status, name), **headers)


def siblings(*versions):
    return reply(300, {"siblings": versions}, Aitta_Context="both")


def version(text, **more):
    return {"value": base64.b64encode(text.encode()).decode(), **more}


def lose(handler):
    handler.close_connection = True


def freeze(handler):
    handler.server.thawed.wait(LONG)
    lose(handler)


def trickle(start):
    def step(handler):
        handler.wfile.write(start)
        for _ in range(LONG * 50):
            handler.wfile.write(b"x")
            time.sleep(0.02)

    return step


def feed(*chunks, then=lambda handler: handler.wfile.write(b"0\r\n\r\n")):
    def step(handler):
        handler.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
        for chunk in chunks:
            handler.wfile.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))
        then(handler)

    return step


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with suppress(OSError):
            super().handle()

    def respond(self):
        path, _, query = self.path.partition("?")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if path == "/health/serving":
            return self.server.health(self)
        self.server.requests.append(SimpleNamespace(
            path=path, query=dict(parse_qsl(query)), headers=self.headers, body=body, time=time.monotonic(), peer=self.client_address))
        script = self.server.script
        (script.pop(0) if len(script) > 1 else script[0])(self)

    do_GET = do_PUT = do_POST = do_DELETE = respond

    def log_message(self, *arguments):
        pass


class Scripted(unittest.TestCase):
    def node(self, *script, tls=None):
        """Starts a server that takes one step for each request, and repeats the last one."""
        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.socket.listen(64)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        server.script, server.requests, server.thawed, server.health = list(script), [], threading.Event(), reply(503)
        server.url = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        for cleanup in server.server_close, server.shutdown, server.thawed.set:
            self.addCleanup(cleanup)
        return server

    def client(self, *nodes, **options):
        """Returns a client whose waits for abandoned writes take no time, and are recorded in `self.waits` instead."""
        self.waits = []
        clock = patch.object(_transport, "time", SimpleNamespace(monotonic=time.monotonic, sleep=self.waits.append))
        clock.start()
        self.addCleanup(clock.stop)
        options = {"deadline": 4 * LONG, "timeout": LONG, "token": TOKEN, **options}
        client = aitta.Client([getattr(node, "url", node) for node in nodes], **options)
        self.addCleanup(client.close)
        return client

    def error(self, kind, call, *arguments, **options):
        with self.assertRaises(kind) as caught:
            call(*arguments, **options)
        return caught.exception


class ValuesTest(Scripted):
    def test_siblings_cannot_be_mistaken_for_a_value(self):
        read = self.client(self.node(siblings(version("rye"), {"deleted": True}))).get("b", "k")
        self.assertEqual((aitta.Siblings, [aitta.Value(b"rye")], True), (type(read), read.values, read.has_delete))
        self.error(aitta.SiblingsError, read.single)

    def test_equal_siblings_count_as_one_value(self):
        read = self.client(self.node(siblings(version("rye"), version("rye")))).get("b", "k")
        self.assertEqual(b"rye", read.single().data)

    def test_odd_keys_arrive_unchanged(self):
        node = self.node(reply(204))
        client = self.client(node)
        keys = {".": "%2E", "..": "%2E%2E", "%2E": "%252E", "a/../b": "a%2F..%2Fb", "a b+": "a%20b%2B", b"\xff": "%FF", "\udcff": "%FF"}
        for key, segment in keys.items():
            client.delete("b", key)
            self.assertEqual(f"/v1/buckets/b/keys/{segment}", node.requests.pop().path)
        for bucket, key in ("b", ""), ("b", "k" * 1025), ("b", "\udcc3\udca9"), ("..", "k"), ("b/keys", "k"):
            self.error(ValueError, client.delete, bucket, key)
        self.assertEqual([], node.requests)

    def test_listing_continues_after_an_empty_page(self):
        node = self.node(reply(200, {"keys": [], "next": "n"}), reply(200, {"keys": ["a%20b", "%FF"]}))
        self.assertEqual(["a b", "\udcff"], [entry.key for entry in self.client(node).list("b")])
        self.assertEqual("n", node.requests[1].query["cursor"])

    def test_truncated_value_is_read_again(self):
        def truncate(handler):
            reply(200, b"ry", Content_Length=3)(handler)
            lose(handler)

        self.assertEqual(b"rye", self.client(self.node(truncate, reply(200, b"rye"))).get("b", "k").value.data)


class UpdateTest(Scripted):
    def test_merges_the_siblings_that_its_write_leaves_and_keeps_the_latest_expiry(self):
        left = siblings(version("a", expires="2030-01-01T00:00:09.500Z"), version("b", expires="2030-01-01T00:00:01Z"), {"deleted": True})
        node = self.node(problem(404, "not-found"), left, reply(200, b"ab"))
        self.client(node).update("b", "k", lambda read: b"".join(value.data for value in read.values) or b"a")
        sent = [(put.body, put.headers["Aitta-Context"], put.headers["Aitta-Expires"]) for put in node.requests[1:]]
        self.assertEqual([(b"a", "seen", None), (b"ab", "both", "Tue, 01 Jan 2030 00:00:09 GMT")], sent)

    def test_time_to_live_replaces_the_expiry(self):
        node = self.node(reply(200, b"a", Aitta_Expires="Tue, 01 Jan 2030 00:00:09 GMT"))
        self.client(node).update("b", "k", lambda read: "b", ttl=90)
        self.assertEqual(("90000ms", None), (node.requests[1].query["ttl"], node.requests[1].headers["Aitta-Expires"]))

    def test_merge_can_respect_a_concurrent_delete(self):
        node = self.node(siblings(version("a"), {"deleted": True}))
        self.client(node).update("b", "k", lambda read: None if read.has_delete else "a")
        self.assertEqual(1, len(node.requests))

    def test_does_not_merge_again_if_its_own_lost_write_might_be_the_conflict(self):
        node = self.node(reply(200, b"1"), lose, problem(412, "precondition-failed"), reply(200, b"2"))
        error = self.error(aitta.PreconditionFailedError, self.client(node).update, "b", "k", lambda read: "2")
        self.assertTrue(error.may_have_taken_effect)

    def test_compare_and_update_starts_again_after_a_rival_wrote_first(self):
        rival = problem(412, "precondition-failed")
        node = self.node(reply(200, b"1", ETag='"a"'), lose, rival, reply(200, b"2", ETag='"b"'), reply(200, b"2+"))
        self.client(node).compare_and_update("b", "k", lambda value: value.text() + "+")
        self.assertEqual((b"2+", '"b"'), (node.requests[-1].body, node.requests[-1].headers["If-Match"]))
        self.assertEqual([], self.waits)


class RetryTest(Scripted):
    def test_repeated_increment_keeps_its_idempotency_key_and_needs_no_wait(self):
        node = self.node(lose, reply(200, b"7"))
        self.assertEqual(7, self.client(node).increment("b", "k"))
        first, second = (request.headers["Idempotency-Key"] for request in node.requests)
        self.assertTrue(first and first == second)
        self.assertEqual([], self.waits)

    def test_new_sibling_is_sent_again_only_if_it_was_certainly_not_applied(self):
        for unknown in lose, problem(503, "quorum-not-met"), problem(500, "internal-error"), reply(502):
            node = self.node(problem(429, "overloaded"), problem(503, "not-ready"), unknown, reply(204))
            error = self.error(aitta.AittaError, self.client(node).put, "b", "k", "v", context="none")
            self.assertEqual((3, True), (len(node.requests), error.may_have_taken_effect))

    def test_abandoned_write_expires_before_the_call_returns_and_before_the_deadline(self):
        node = self.node(lose, reply(204))
        start = time.monotonic()
        self.client(node, deadline=LONG).put("b", "k", "v")
        timeout = int(node.requests[0].query["timeout"].removesuffix("ms")) / 1000
        self.assertGreater(time.monotonic() + sum(self.waits), start + timeout)
        self.assertLess(timeout, LONG / 2)
        self.assertLess(sum(self.waits), LONG)

    def test_full_quota_is_final(self):
        node = self.node(problem(507, "quota-exceeded"), reply(204))
        self.assertFalse(self.error(aitta.QuotaExceededError, self.client(node).put, "b", "k", "v").may_have_taken_effect)
        self.assertEqual([], self.waits)

    def test_honours_retry_after_unless_it_exceeds_the_deadline(self):
        node = self.node(problem(429, "overloaded", Retry_After=1), problem(429, "overloaded", Retry_After=9999), reply(204))
        self.assertEqual(429, self.error(aitta.RefusedError, self.client(node).put, "b", "k", "v").status)
        self.assertGreaterEqual(node.requests[1].time - node.requests[0].time, 1)

    def test_wrong_url_fails_without_waiting_for_the_deadline(self):
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            client = self.client("http://127.0.0.1:%d" % unused.getsockname()[1])
            self.assertFalse(self.error(aitta.NoAnswerError, client.put, "b", "k", "v").may_have_taken_effect)

    def test_batch_waits_for_an_operation_with_an_unknown_outcome(self):
        results = [{"status": 200, **version("3")}, {"status": 503, "problem": document(503, "quorum-not-met")}, {"status": 404}]
        client = self.client(self.node(reply(200, {"results": results})))
        total, failed, read = client.batch([aitta.Increment("b", "n"), aitta.Put("b", "k", "v"), aitta.Get("b", "m")])
        self.assertEqual((3, True, aitta.Missing, 1), (total, failed.may_have_taken_effect, type(read), len(self.waits)))

    def test_batch_that_writes_a_key_twice_is_repeated_only_after_its_attempt_has_expired(self):
        client = self.client(self.node(lose, reply(200, {"results": [{"status": 204, "context": "c"}] * 2})))
        with patch.object(client._transport.closed, "wait", return_value=False) as pause:
            client.batch([aitta.Put("b", "k", "1"), aitta.Put("b", "k", "2")])
        self.assertGreater(pause.call_args.args[0], LONG / 2)


class DeadlineTest(Scripted):
    def assert_gives_up(self, node, value="v"):
        """The fault lasts for LONG seconds, so a call that ends earlier has enforced its deadline."""
        start = time.monotonic()
        self.error(aitta.NoAnswerError, self.client(node, deadline=0.4).put, "b", "k", value)
        self.assertLess(time.monotonic() - start + sum(self.waits), LONG / 2)

    def test_covers_a_response_that_is_missing_or_trickles(self):
        for step in freeze, trickle(b"HTTP/1.1 200 OK\r\nSlow: "), trickle(b"HTTP/1.1 200 OK\r\nContent-Length: 99999\r\n\r\n"):
            self.assert_gives_up(self.node(step))

    def test_covers_the_upload_and_the_tls_handshake(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.assert_gives_up("http://127.0.0.1:%d" % silent.getsockname()[1], b"x" * (16 << 20))
            self.assert_gives_up("https://127.0.0.1:%d" % silent.getsockname()[1])

    def test_covers_the_name_lookup(self):
        node = self.node(reply(204))
        with patch("socket.getaddrinfo", lambda *arguments: node.thawed.wait(LONG) and []):
            self.assert_gives_up(node)


class FailoverTest(Scripted):
    def test_frozen_node_holds_up_one_of_six_threads(self):
        frozen, healthy = self.node(freeze), self.node(reply(200))
        client = self.client(frozen, healthy)
        with ThreadPoolExecutor(6) as threads:
            while not frozen.requests:
                call = threads.submit(client.get, "b", "k")
                while not (call.done() or frozen.requests):
                    time.sleep(0.001)
            for _ in range(30):
                threads.submit(client.get, "b", "k").result(LONG)
            frozen.thawed.set()
        self.assertEqual(1, len(frozen.requests))

    def test_all_threads_avoid_a_failed_node_until_it_passes_a_probe(self):
        failing, healthy = self.node(problem(503, "not-ready"), reply(200)), self.node(reply(200))
        client = self.client(failing, healthy)
        while not failing.requests:
            client.get("b", "k")
        with ThreadPoolExecutor(6) as threads:
            list(threads.map(lambda _: client.get("b", "k"), range(60)))
        self.assertEqual(1, len(failing.requests))
        failing.health, end = reply(200), time.monotonic() + LONG
        while len(failing.requests) == 1:
            self.assertLess(time.monotonic(), end)
            client.get("b", "k")
            time.sleep(0.02)

    @unittest.skipUnless(hasattr(os, "fork"), "needs fork")
    def test_forked_child_does_not_share_the_connection_of_its_parent(self):
        node = self.node(reply(200))
        client = self.client(node)
        client.get("b", "k")
        if (child := os.fork()) == 0:
            try:
                client.get("b", "k")
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        client.get("b", "k")
        before, forked, after = (request.peer for request in node.requests)
        self.assertTrue(before == after != forked)


class SecurityTest(Scripted):
    def test_follows_no_redirect_and_never_shows_the_token(self):
        other = self.node(reply(200))
        node = self.node(reply(307, TOKEN.encode(), Location=other.url))
        client = self.client(node)
        errors = [
            self.error(aitta.BadAnswerError, client.get, "b", "k"),
            self.error(ValueError, aitta.Client, token=TOKEN + "\n"),
            self.error(ValueError, aitta.Client, f"http://user:{TOKEN}@host"),
        ]
        self.assertEqual((f"Bearer {TOKEN}", []), (node.requests[0].headers["Authorization"], other.requests))
        self.assertNotIn(TOKEN, repr([client, vars(client), *map(traceback.format_exception, errors)]))

    def test_verifies_the_certificate_and_its_name(self):
        with tempfile.TemporaryDirectory() as folder:
            command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out crt -subj /CN=node"
            subprocess.run([*command.split(), "-addext", "subjectAltName=IP:127.0.0.1"], cwd=folder, check=True, capture_output=True)
            tls, ca = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), Path(folder, "crt")
            tls.load_cert_chain(ca, Path(folder, "key"))
            node = self.node(reply(200), tls=tls)
            self.client(node, ca=ca).get("b", "k")
            for client in self.client(node), self.client(node.url.replace("127.0.0.1", "localhost"), ca=ca):
                self.assertIn("CERTIFICATE_VERIFY_FAILED", str(self.error(aitta.NoAnswerError, client.get, "b", "k")))


class FeedTest(Scripted):
    def test_resumes_from_the_last_cursor_and_reports_a_reset(self):
        broken = feed(b'{"cursor":"1"}\n\n{"ke', b'y":"a%20b"}\n{"cursor":"2"}\n{"key":"hal', then=lose)
        node = self.node(broken, problem(410, "cursor-expired"), feed(b'{"key":"c","deleted":true}\n'))
        expected = [aitta.Mark("1"), aitta.Change((), "a b", False), aitta.Mark("2"), aitta.Reset(), aitta.Change((), "c", True)]
        self.assertEqual(expected, list(self.client(node).watch("b", wait=False)))
        self.assertEqual(["now", "2", "0"], [request.query["since"] for request in node.requests])

    def test_leaves_a_node_that_sends_no_heartbeat(self):
        node = self.node(feed(then=freeze), feed(b'{"cursor":"1"}\n'))
        start = time.monotonic()
        with patch.object(_client, "_FEED_SILENCE", 0.1):
            self.assertEqual([aitta.Mark("1")], list(islice(self.client(node).watch("b"), 1)))
        self.assertLess(time.monotonic() - start, LONG / 2)

    def test_fails_when_its_token_is_revoked(self):
        node = self.node(feed(b'{"cursor":"1"}\n', then=lose), problem(401, "unauthenticated"))
        self.assertEqual(401, self.error(aitta.RefusedError, list, self.client(node).watch("b")).status)


class PackageTest(unittest.TestCase):
    def test_has_the_version_and_licence_of_the_project(self):
        project = PACKAGE.parents[2]
        if not (project / "pom.xml").exists():
            self.skipTest("needs the source tree")
        expected = re.search("<version>(.*)</version>", (project / "pom.xml").read_text())[1]
        self.assertIn(f'\nversion = "{expected}"\n', (PACKAGE / "pyproject.toml").read_text())
        self.assertEqual((project / "LICENSE").read_text(), (PACKAGE / "LICENSE").read_text())
