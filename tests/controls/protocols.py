"""One caller's requests over gRPC, HTTP and WebSocket. Requests and responses are JSON, and an error is its status code."""

import json
import ssl
import subprocess
import time
import urllib.error
import urllib.request

import counterfoil  # noqa: F401 - registers the API's descriptors
import grpc
from google.protobuf import descriptor_pool, json_format, message_factory
from websockets.sync.client import connect

TIMEOUT_SECONDS = 60
# The HTTP status of a rejected command, whose body is the usual response.
REJECTED = 422


class Failed(Exception):
    def __init__(self, code, message):
        super().__init__(f"{code}: {message}")
        self.code = code


def retried(call):
    """Repeats a call while the node has no leader, as every client does."""

    def repeat(*arguments):
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while True:
            try:
                return call(*arguments)
            except Failed as error:
                if error.code != "UNAVAILABLE" or time.monotonic() > deadline:
                    raise
            time.sleep(0.1)

    return repeat


class Caller:
    """A caller with the certificate `name`, or with a bearer token, that uses one node."""

    def __init__(self, cluster, node, name=None, token=None):
        self.cluster, self.node, self.token = cluster, node, token
        self.ca_file = cluster.certificates / "node-ca.pem"
        self.credentials = cluster.credentials(name) if name else ()
        if name and not self.credentials[0].exists():
            subprocess.run(
                [cluster.binary, "certs", "client", name, "--dir", cluster.certificates], check=True, capture_output=True
            )
        self.tls = ssl.create_default_context(cafile=self.ca_file)
        if name:
            self.tls.load_cert_chain(*self.credentials)
        self.headers = {"authorization": f"Bearer {token}"} if token else {}

    @retried
    def grpc(self, name, request):
        """Returns the response, or the first message of a stream."""
        service, _, rpc = name.partition("/")
        method = descriptor_pool.Default().FindServiceByName(f"counterfoil.v1.{service}").methods_by_name[rpc]
        sent, received = map(message_factory.GetMessageClass, (method.input_type, method.output_type))
        files = (self.ca_file, *reversed(self.credentials))
        credentials = grpc.ssl_channel_credentials(*(file.read_bytes() for file in files))
        with grpc.secure_channel(self.cluster.endpoint(self.node), credentials, [("grpc.enable_http_proxy", 0)]) as channel:
            call = channel.stream_stream(f"/counterfoil.v1.{name}", sent.SerializeToString, received.FromString)
            messages = iter([json_format.ParseDict(request, sent())])
            try:
                return json_format.MessageToDict(next(call(messages, TIMEOUT_SECONDS, tuple(self.headers.items()))))
            except grpc.RpcError as error:
                raise Failed(error.code().name, error.details()) from None

    @retried
    def http(self, name, request):
        headers = self.headers | {"content-type": "application/json"}
        query = urllib.request.Request(f"{self.cluster.url(self.node)}/v1/{name}", json.dumps(request).encode(), headers)
        try:
            with urllib.request.urlopen(query, timeout=TIMEOUT_SECONDS, context=self.tls) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code == REJECTED:
                return json.load(error)
            raise failure(json.load(error)) from None

    @retried
    def websocket(self, name, request):
        """Like `grpc`. A token is sent in a message, as a browser sends it."""
        url = self.cluster.url(self.node).replace("https", "wss") + "/v1/websocket"
        with connect(url, ssl=self.tls, proxy=None, open_timeout=TIMEOUT_SECONDS) as socket:
            if self.token:
                socket.send(json.dumps({"id": 0, "method": "Authenticate", "params": {"token": self.token}}))
            is_session = name == "CommandService/Session"
            socket.send(json.dumps({"id": 1, "method": name} | ({} if is_session else {"params": request})))
            if is_session:
                socket.send(json.dumps({"id": 1, "params": request}))
            while True:
                message = json.loads(socket.recv(TIMEOUT_SECONDS))
                if "error" in message:
                    raise failure(message)
                if message.get("id") == 1 and (response := message.get("result", message.get("data"))) is not None:
                    return response

    def execute(self, body):
        """Executes a command, and returns its result."""
        return self.http("CommandService/Execute", {"command": {"id": self.cluster.id(), **body}})["result"]


def failure(response):
    error = response.get("error", response)
    return Failed(error.get("status", error.get("code")), error.get("message"))
