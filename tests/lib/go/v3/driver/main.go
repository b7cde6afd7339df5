// Makes calls with clientv3. It reads one request from each line of JSON, and writes one answer for it.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/namespace"
	"go.uber.org/zap"
)

// request asks for an operation, for the replacement of a lease, or otherwise for the whole store.
type request struct {
	Endpoint     string
	Namespace    []byte
	Operation    *operation
	ReplaceLease int64
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	input.DisallowUnknownFields()
	clients := map[string]*clientv3.Client{}
	for {
		var r request
		err := input.Decode(&r)
		if err == io.EOF {
			return
		}
		check(err)
		if clients[r.Endpoint] == nil {
			clients[r.Endpoint] = must(clientv3.New(clientv3.Config{Endpoints: []string{r.Endpoint}, Logger: zap.NewNop()}))
		}
		check(output.Encode(r.run(clients[r.Endpoint])))
	}
}

func (r request) run(client *clientv3.Client) any {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	switch {
	case r.Operation != nil:
		kv := client.KV
		if len(r.Namespace) > 0 {
			kv = namespace.NewKV(kv, string(r.Namespace))
		}
		return (&call{ctx, kv, client.Lease, map[*put]clientv3.LeaseID{}}).run(*r.Operation)
	case r.ReplaceLease != 0:
		if _, err := client.Revoke(ctx, clientv3.LeaseID(r.ReplaceLease)); !errors.Is(err, rpctypes.ErrLeaseNotFound) {
			check(err)
		}
		must(clientv3.RetryLeaseClient(client).LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: r.ReplaceLease, TTL: 1e6}))
		return "Done"
	default:
		return readStore(ctx, client)
	}
}

func readStore(ctx context.Context, client *clientv3.Client) object {
	leases := []string{}
	for _, lease := range must(client.Leases(ctx)).Leases {
		state := must(client.TimeToLive(ctx, lease.ID, clientv3.WithAttachedKeys()))
		slices.SortFunc(state.Keys, slices.Compare)
		leases = append(leases, fmt.Sprintf("%d s: %q", state.GrantedTTL, state.Keys))
	}
	slices.Sort(leases)
	return object{"Keys": responseOf(must(client.Do(ctx, clientv3.OpGet("", clientv3.WithPrefix())))), "Leases": leases}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
