package etcd_test

import (
	"regexp"
	"testing"

	"example.org/etcd/etcd"
)

func TestMembersAndTheServer(t *testing.T) {
	client, ctx := testClient(t), testContext(t)
	members := must[[]etcd.Member](t)(client.Members(ctx))
	leader := must[*etcd.Member](t)(client.Leader(ctx))
	hasLeader := false
	for _, member := range members {
		hasLeader = hasLeader || member.ID == leader.ID
		if member.ID == "" || len(member.PeerURLs) == 0 {
			t.Errorf("%+v", member)
		}
	}
	if !hasLeader {
		t.Errorf("the leader %+v is none of %+v", leader, members)
	}
	if err := client.Sync(ctx); err != nil {
		t.Error(err)
	}
	for _, endpoint := range append(must[[]string](t)(client.Endpoints()), "") {
		if healthy, err := client.Healthy(ctx, endpoint); !healthy || err != nil {
			t.Errorf("%q: %v, %v", endpoint, healthy, err)
		}
	}
	if protocol := client.Protocol(); protocol != 2 && protocol != 3 {
		t.Errorf("the client speaks v%d", protocol)
	}
	version := must[etcd.ServerVersion](t)(client.ServerVersion(ctx))
	if !regexp.MustCompile(`^\d+\.\d+\.\d+`).MatchString(version.Server) || version.Cluster == "" {
		t.Errorf("%+v", version)
	}
}
