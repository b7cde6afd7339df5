// A gRPC proxy that sends a graceful GOAWAY on each connection of a certain age, and lets its streams run to their end.
//
// Arguments: BACKEND AGE, such as 127.0.0.1:4001 3s. It prints its own URL.
package main

import (
	"fmt"
	"io"
	"log"
	"math"
	"net"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
)

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: ageing-proxy BACKEND AGE")
	}
	age, err := time.ParseDuration(os.Args[2])
	check(err)
	backend, err := grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.ForceCodec(rawCodec{}), grpc.MaxCallRecvMsgSize(math.MaxInt32)))
	check(err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	fmt.Printf("http://%s\n", listener.Addr())

	server := grpc.NewServer(
		grpc.ForceServerCodec(rawCodec{}),
		grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionAge: age}),
		grpc.UnknownServiceHandler(func(_ any, client grpc.ServerStream) error { return forward(client, backend) }))
	check(server.Serve(listener))
}

func forward(client grpc.ServerStream, backend *grpc.ClientConn) error {
	method, _ := grpc.MethodFromServerStream(client)
	headers, _ := metadata.FromIncomingContext(client.Context())
	ctx := metadata.NewOutgoingContext(client.Context(), headers)
	server, err := backend.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
	if err != nil {
		return err
	}
	go func() {
		// The other direction reports any failure.
		_ = pump(client.RecvMsg, server.SendMsg)
		_ = server.CloseSend()
	}()
	if err := pump(server.RecvMsg, client.SendMsg); err != io.EOF {
		return err
	}
	return nil
}

func pump(receive, send func(any) error) error {
	for {
		var message []byte
		if err := receive(&message); err != nil {
			return err
		}
		if err := send(message); err != nil {
			return err
		}
	}
}

// rawCodec passes messages on without decoding them.
type rawCodec struct{}

func (rawCodec) Name() string { return "proto" }

func (rawCodec) Marshal(message any) ([]byte, error) { return message.([]byte), nil }

func (rawCodec) Unmarshal(data []byte, message any) error {
	*message.(*[]byte) = data
	return nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
