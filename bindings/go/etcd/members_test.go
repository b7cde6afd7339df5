package etcd_test

import (
	"errors"
	"sort"
	"testing"

	"example.org/etcd/etcd"
)

func TestV3ANewMemberHasSeveralPeerURLs(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	one, _ := silentServer(t)
	other, _ := silentServer(t)
	peers := []string{one, other}
	sort.Strings(peers) // as etcd does
	var added attempt[*etcd.Member]
	eventually(t, "the cluster accepts a learner", func() bool {
		putKeys(t, client, "a") // old etcd can drop a member change that directly follows another
		added = try(client.MemberAddAsLearnerWithURLs(ctx, peers))
		return !errors.Is(added.err, etcd.UnhealthyCluster)
	})
	learner := added.ok(t)
	defer func() {
		putKeys(t, client, "a")
		wantError(t, client.MemberRemove(ctx, learner.ID), nil)
	}()
	wantEqual(t, learner.IsLearner, true)
	wantEqual(t, learner.PeerURLs, peers)
	try(client.MemberAddWithURLs(ctx, nil)).fails(t, etcd.ErrInvalidArgument)
}
