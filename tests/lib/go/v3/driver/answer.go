package main

import (
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

type object = map[string]any

// response and entry are those of tests/differential/against_go/kv/answer.rs.
type response struct {
	Revision, Count int64
	Succeeded, More bool
	Entries         []entry
	Parts           []response
}

type entry struct {
	Key, Value                                  []byte
	Version, CreateRevision, ModRevision, Lease int64
}

// apiCodes has the ETCD_API_ number of each of Go's errors.
var apiCodes = map[error]int{
	rpctypes.ErrEmptyKey:        1001,
	rpctypes.ErrKeyNotFound:     1002,
	rpctypes.ErrValueProvided:   1003,
	rpctypes.ErrLeaseProvided:   1004,
	rpctypes.ErrTooManyOps:      1005,
	rpctypes.ErrDuplicateKey:    1006,
	rpctypes.ErrRequestTooLarge: 1010,
	rpctypes.ErrCompacted:       1019,
	rpctypes.ErrFutureRev:       1020,
	rpctypes.ErrLeaseNotFound:   1024,
}

func responseOf(r clientv3.OpResponse) response {
	return oneOf((*pb.RangeResponse)(r.Get()), (*pb.PutResponse)(r.Put()), (*pb.DeleteRangeResponse)(r.Del()), (*pb.TxnResponse)(r.Txn()))
}

func partOf(r *pb.ResponseOp) response {
	return oneOf(r.GetResponseRange(), r.GetResponsePut(), r.GetResponseDeleteRange(), r.GetResponseTxn())
}

func oneOf(get *pb.RangeResponse, put *pb.PutResponse, deletion *pb.DeleteRangeResponse, txn *pb.TxnResponse) response {
	r := response{Succeeded: true, Entries: []entry{}, Parts: []response{}}
	switch {
	case get != nil:
		r.Revision, r.Entries, r.Count, r.More = get.Header.Revision, convert(get.Kvs, entryOf), get.Count, get.More
	case put != nil:
		r.Revision = put.Header.Revision
		if put.PrevKv != nil {
			r.Entries = []entry{entryOf(put.PrevKv)}
		}
	case deletion != nil:
		r.Revision, r.Entries, r.Count = deletion.Header.Revision, convert(deletion.PrevKvs, entryOf), deletion.Deleted
	default:
		r.Revision, r.Succeeded, r.Parts = txn.Header.GetRevision(), txn.Succeeded, convert(txn.Responses, partOf)
	}
	return r
}

func entryOf(kv *mvccpb.KeyValue) entry {
	return entry{kv.Key, kv.Value, kv.Version, kv.CreateRevision, kv.ModRevision, kv.Lease}
}

// conditionOf takes the transaction of a compare-and-swap that failed.
func conditionOf(txn response) object {
	condition := object{"Revision": txn.Revision}
	if found := txn.Parts[0].Entries; len(found) > 0 {
		condition["Current"] = found[0]
	}
	return object{"Condition": condition}
}

func failureOf(err error) object {
	if known, is := errors.AsType[rpctypes.EtcdError](err); is {
		return object{"Refusal": object{"Code": apiCodes[known], "GrpcCode": known.Code(), "Message": known.Error()}}
	}
	// Go has no error of its own for a request that exceeds the limit of etcd's gRPC layer.
	if s := status.Convert(err); s.Code() == codes.ResourceExhausted {
		return object{"Refusal": object{"Code": apiCodes[rpctypes.ErrRequestTooLarge], "GrpcCode": s.Code(), "Message": s.Message()}}
	}
	return object{"Failure": err.Error()}
}
