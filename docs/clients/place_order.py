"""Places an order using only the .proto files and the service config, without a client library.

    pip install grpcio grpcio-tools
    python docs/clients/place_order.py 127.0.0.1:7401 127.0.0.1:7402 127.0.0.1:7403
"""

import pathlib
import sys
import uuid

import grpc

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "proto"))
messages, services = grpc.protos_and_services("counterfoil/v1/commands.proto")
types = grpc.protos("counterfoil/v1/types.proto")
# The version of the API that this program is written for.
METADATA = (("counterfoil-api-level", "5"),)


def connect(endpoints: list[str]) -> grpc.Channel:
    """Returns a channel that retries and fails over. Each endpoint is an IPv4 address and a port."""
    options = {
        "grpc.service_config": (ROOT / "config/grpc-service-config.json").read_text(),
        # The default authority is the whole list of addresses, which is not a valid host name.
        "grpc.default_authority": "counterfoil",
        # gRPC does not retry a request that exceeds this buffer.
        "grpc.per_rpc_retry_buffer_size": 8 << 20,
        # Keepalive pings detect a hung node.
        "grpc.keepalive_time_ms": 5000,
        "grpc.keepalive_timeout_ms": 2000,
        # Without these two options, gRPC stops after two pings, and waits a minute for a response.
        "grpc.http2.max_pings_without_data": 0,
        "grpc.http2.ping_timeout_ms": 2000,
    }
    return grpc.insecure_channel("ipv4:" + ",".join(endpoints), list(options.items()))


if __name__ == "__main__":
    order = messages.NewOrder(account_id=1001, market_id=1, side=types.SIDE_BUY, quantity=10, limit_price=18723)
    # Every attempt has the same id, so the order is placed at most once.
    request = messages.ExecuteRequest(command=messages.Command(id=uuid.uuid4().bytes, new_order=order))
    with connect(sys.argv[1:]) as channel:
        result = services.CommandServiceStub(channel).Execute(request, metadata=METADATA).result
    print("rejected:" if result.rejection else "accepted:", types.Rejection.Name(result.rejection), result.order, sep="\n")
