package switching

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.etcd.io/etcd/client/v2"
)

func TestSync(t *testing.T) {
	m := startMember(t)
	unadvertised := "http://" + m.clients.target
	c := clientAt(t, unadvertised)
	check(t, c.Sync(within(t, patience)))
	equal(t, c.Endpoints(), either(ours, []string{m.url(), unadvertised}, []string{m.url()}))
	equal(t, c.AutoSync(within(t, 100*time.Millisecond), 10*time.Millisecond), context.DeadlineExceeded)
}

func TestTheLeaderIsPreferredAfterASync(t *testing.T) {
	t.Parallel()
	members := startCluster(t, 3)
	for _, m := range members {
		c := newClient(t, client.Config{Endpoints: []string{m.url()}, SelectionMode: client.EndpointSelectionPrioritizeLeader})
		// The leader may change in between.
		eventually(t, func() error {
			if err := c.Sync(within(t, patience)); err != nil {
				return err
			}
			leader, err := client.NewMembersAPI(c).Leader(within(t, patience))
			if err == nil && members.inUse(t, client.NewKeysAPI(c)).name != leader.Name {
				return errors.New("the client reads from a follower")
			}
			return err
		})
	}
}

func TestMembers(t *testing.T) {
	m := startMember(t)
	ctx, api := within(t, patience), client.NewMembersAPI(clientAt(t, m.url()))
	keys := keysAt(t, m.url())
	// Old etcd can drop a member change that directly follows another, so a write comes between them.
	settled := func() client.MembersAPI {
		write(t, keys, "/settled", "yes")
		return api
	}
	leader, err := api.Leader(ctx)
	check(t, err)
	moved := []string{"http://" + m.peers.target}
	check(t, settled().Update(ctx, leader.ID, moved))
	listed, err := api.List(ctx)
	check(t, err)
	equal(t, listed, []client.Member{{ID: leader.ID, Name: m.name, PeerURLs: moved, ClientURLs: []string{m.url()}}})
	equal(t, fmt.Sprint(settled().Update(ctx, "abc", []string{"http://" + freeAddress()})), "No such member: abc")
	equal(t, fmt.Sprint(settled().Remove(ctx, "abc")), either(ours, "No such member: abc", "unexpected status code 404"))

	// This comes last, because it costs the cluster its quorum.
	peerURL := "http://" + freeAddress()
	added, err := settled().Add(ctx, peerURL)
	check(t, err)
	equal(t, *added, client.Member{ID: added.ID, PeerURLs: []string{peerURL}, ClientURLs: []string{}})
}
