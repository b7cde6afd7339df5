package etcd

// #include <etcd_client.h>
import "C"

import "context"

// Member is a member of the cluster.
type Member struct {
	ID         string
	Name       string // empty until it has started for the first time
	PeerURLs   []string
	ClientURLs []string
	IsLearner  bool // always false over v2
}

// Members lists the members, as the one that answers knows them.
func (c *Client) Members(ctx context.Context) ([]Member, error) {
	return c.members(ctx, func(context *C.etcd_context) *C.etcd_future {
		return C.etcd_members_list_async(c.c, context)
	})
}

// Leader is the member that leads.
func (c *Client) Leader(ctx context.Context) (*Member, error) {
	leader, err := c.members(ctx, func(context *C.etcd_context) *C.etcd_future {
		return C.etcd_members_leader_async(c.c, context)
	})
	if err != nil {
		return nil, err
	}
	return &leader[0], nil
}

// MemberAdd adds a member. It counts towards the quorum at once, so start it promptly.
func (c *Client) MemberAdd(ctx context.Context, peerURL string) (*Member, error) {
	var a arguments
	defer a.free()
	cURL := a.text("peer URL", peerURL)
	if a.err != nil {
		return nil, a.err
	}
	added, err := c.members(ctx, func(context cContext) cFuture {
		return C.etcd_members_add_async(c.c, context, cURL)
	})
	if err != nil {
		return nil, err
	}
	return &added[0], nil
}

// MemberAddAsLearner adds a member that does not count towards the quorum until MemberPromote.
func (c *Client) MemberAddAsLearner(ctx context.Context, peerURL string) (*Member, error) {
	var a arguments
	defer a.free()
	cURL := a.text("peer URL", peerURL)
	if a.err != nil {
		return nil, a.err
	}
	added, err := c.members(ctx, func(context cContext) cFuture {
		return C.etcd_members_add_learner_async(c.c, context, cURL)
	})
	if err != nil {
		return nil, err
	}
	return &added[0], nil
}

// MemberAddWithURLs is MemberAdd for a member with several peer URLs.
func (c *Client) MemberAddWithURLs(ctx context.Context, peerURLs []string) (*Member, error) {
	return c.addMember(ctx, peerURLs, false)
}

// MemberAddAsLearnerWithURLs is MemberAddAsLearner for a member with several peer URLs.
func (c *Client) MemberAddAsLearnerWithURLs(ctx context.Context, peerURLs []string) (*Member, error) {
	return c.addMember(ctx, peerURLs, true)
}

func (c *Client) addMember(ctx context.Context, peerURLs []string, learner bool) (*Member, error) {
	var a arguments
	defer a.free()
	cURLs := a.list("peer URLs", peerURLs)
	if a.err != nil {
		return nil, a.err
	}
	added, err := c.members(ctx, func(context cContext) cFuture {
		return C.etcd_members_add_with_urls_async(c.c, context, cURLs, flag(learner))
	})
	if err != nil {
		return nil, err
	}
	return &added[0], nil
}

// MemberPromote makes a learner a voting member. It fails with LearnerNotReady until the learner has caught up.
func (c *Client) MemberPromote(ctx context.Context, id string) error {
	var a arguments
	defer a.free()
	cID := a.text("id", id)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_members_promote_async(c.c, context, cID)
	})
}

// MemberRemove removes a member permanently.
func (c *Client) MemberRemove(ctx context.Context, id string) error {
	var a arguments
	defer a.free()
	cID := a.text("id", id)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_members_remove_async(c.c, context, cID)
	})
}

// MemberUpdate replaces the peer URLs of a member.
func (c *Client) MemberUpdate(ctx context.Context, id string, peerURLs []string) error {
	var a arguments
	defer a.free()
	cID, cURLs := a.text("id", id), a.list("peer URLs", peerURLs)
	return c.run(ctx, &a, func(context cContext) cFuture {
		return C.etcd_members_update_async(c.c, context, cID, cURLs)
	})
}

func (c *Client) members(ctx context.Context, begin func(*C.etcd_context) *C.etcd_future) ([]Member, error) {
	var list *C.etcd_members
	err := c.do(ctx, begin, func(future *C.etcd_future, cErr **C.etcd_error) C.etcd_status {
		return C.etcd_future_take_members(future, &list, cErr)
	})
	if err != nil {
		return nil, err
	}
	defer C.etcd_members_free(list)
	members := make([]Member, C.etcd_members_len(list))
	for i := range members {
		member := C.etcd_members_get(list, C.size_t(i))
		members[i] = Member{
			ID:         C.GoString(C.etcd_member_id(member)),
			Name:       C.GoString(C.etcd_member_name(member)),
			PeerURLs:   goStrings(C.etcd_member_peer_urls(member)),
			ClientURLs: goStrings(C.etcd_member_client_urls(member)),
			IsLearner:  bool(C.etcd_member_is_learner(member)),
		}
	}
	return members, nil
}
