"""The paths that the tests share, and a mock node."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc

ROOT = Path(__file__).resolve().parents[2]
SERVICE_CONFIG = ROOT / "config/grpc-service-config.json"
GUIDE = ROOT / "docs/guides/grpc.md"

# An ExecuteResponse with an empty `result`.
ACCEPTED = b"\x0a\x00"


class MockNode(grpc.GenericRpcHandler):
    """Records the requests of any unary method. Fails the first with `error`, and accepts the others."""

    def __init__(self):
        self.error = grpc.StatusCode.UNAVAILABLE
        self.requests = []
        self._server = grpc.server(ThreadPoolExecutor(1), [self])
        self.endpoint = f"127.0.0.1:{self._server.add_insecure_port('127.0.0.1:0')}"

    def __enter__(self):
        self._server.start()
        return self

    def __exit__(self, *_):
        self._server.stop(None).wait()

    def service(self, handler_call_details):
        # Clients consider a server without a health service healthy.
        if handler_call_details.method.startswith("/grpc.health."):
            return None
        return grpc.unary_unary_rpc_method_handler(self._respond)

    def _respond(self, request, context):
        self.requests.append(request)
        if len(self.requests) == 1:
            context.abort(self.error, "the first attempt fails")
        return ACCEPTED
