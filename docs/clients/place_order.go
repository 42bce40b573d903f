// Places an order using only generated stubs and the service config, without a client library.
//
// Generate the stubs into a module named "example", as docs/guides/grpc.md describes. Then run:
//
//	go run place_order.go grpc-service-config.json 127.0.0.1:7401 127.0.0.1:7402 127.0.0.1:7403
//
// Old versions of grpc-go, such as Debian 12's 1.33, retry only if the environment has GRPC_GO_RETRY=on.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/grpc"
	_ "google.golang.org/grpc/health" // Enables the service config's health checks.
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"

	pb "example/counterfoil/v1"
)

// connect returns a channel that retries and fails over.
func connect(serviceConfig string, endpoints []string) (*grpc.ClientConn, error) {
	var state resolver.State
	for _, endpoint := range endpoints {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: endpoint})
	}
	nodes := manual.NewBuilderWithScheme("nodes")
	nodes.InitialState(state)
	return grpc.Dial("nodes:///counterfoil",
		grpc.WithResolvers(nodes),
		grpc.WithInsecure(),
		grpc.WithDefaultServiceConfig(serviceConfig),
		// gRPC does not retry a request that exceeds this buffer.
		grpc.WithDefaultCallOptions(grpc.MaxRetryRPCBufferSize(8<<20)),
		// Keepalive pings detect a hung node. 10 seconds is the shortest interval that grpc-go allows.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 2 * time.Second}),
	)
}

func main() {
	if len(os.Args) < 3 {
		log.Fatal("usage: place_order SERVICE_CONFIG ENDPOINT...")
	}
	serviceConfig, err := os.ReadFile(os.Args[1])
	if err != nil {
		log.Fatalf("failed to read the service config: %v", err)
	}
	channel, err := connect(string(serviceConfig), os.Args[2:])
	if err != nil {
		log.Fatalf("failed to create the channel: %v", err)
	}
	defer channel.Close()

	// Every attempt has the same id, so the order is placed at most once.
	id := make([]byte, 16)
	if _, err := rand.Read(id); err != nil {
		log.Fatalf("failed to generate a command id: %v", err)
	}
	limit := &pb.NewOrder_LimitPrice{LimitPrice: 18723}
	order := &pb.NewOrder{AccountId: 1001, MarketId: 1, Side: pb.Side_SIDE_BUY, Quantity: 10, Pricing: limit}
	request := &pb.ExecuteRequest{Command: &pb.Command{Id: id, Body: &pb.Command_NewOrder{NewOrder: order}}}
	// The version of the API that this program is written for.
	ctx := metadata.AppendToOutgoingContext(context.Background(), "counterfoil-api-level", "5")
	response, err := pb.NewCommandServiceClient(channel).Execute(ctx, request)
	if err != nil {
		log.Fatalf("command %x failed, and may have been applied: %v", id, err)
	}
	if result := response.Result; result.Rejection == pb.Rejection_REJECTION_UNSPECIFIED {
		fmt.Println("accepted:", result.Order)
	} else {
		fmt.Println("rejected:", result.Rejection)
	}
}
