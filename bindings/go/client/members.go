package client

import (
	"context"

	"example.org/etcd/etcd"
)

// Member is a member of the cluster. Its Name and ClientURLs are empty until it has started for the first time.
type Member struct {
	ID         string   `json:"id"`
	Name       string   `json:"name"`
	PeerURLs   []string `json:"peerURLs"`
	ClientURLs []string `json:"clientURLs"`
}

// MembersAPI has the calls about the members of the cluster.
type MembersAPI interface {
	// List returns the members, as the one that answers knows them.
	List(ctx context.Context) ([]Member, error)

	// Add adds a member. It counts towards the quorum at once, so start it promptly.
	Add(ctx context.Context, peerURL string) (*Member, error)

	// Remove removes a member permanently.
	Remove(ctx context.Context, mID string) error

	// Update replaces the peer URLs of a member.
	Update(ctx context.Context, mID string, peerURLs []string) error

	// Leader returns the member that leads.
	Leader(ctx context.Context) (*Member, error)
}

// NewMembersAPI returns the client's calls about members.
func NewMembersAPI(c Client) MembersAPI { return &membersAPI{c} }

type membersAPI struct{ client Client }

func (api *membersAPI) List(ctx context.Context) ([]Member, error) {
	c := api.client.cluster()
	listed, err := c.native.Members(ctx)
	if err != nil {
		return nil, c.translate(ctx, err)
	}
	members := make([]Member, len(listed))
	for i := range listed {
		members[i] = *memberFrom(&listed[i])
	}
	return members, nil
}

func (api *membersAPI) Add(ctx context.Context, peerURL string) (*Member, error) {
	c := api.client.cluster()
	added, err := c.native.MemberAdd(ctx, peerURL)
	return memberFrom(added), c.translate(ctx, err)
}

func (api *membersAPI) Remove(ctx context.Context, mID string) error {
	c := api.client.cluster()
	return c.translate(ctx, c.native.MemberRemove(ctx, mID))
}

func (api *membersAPI) Update(ctx context.Context, mID string, peerURLs []string) error {
	c := api.client.cluster()
	return c.translate(ctx, c.native.MemberUpdate(ctx, mID, peerURLs))
}

func (api *membersAPI) Leader(ctx context.Context) (*Member, error) {
	c := api.client.cluster()
	leader, err := c.native.Leader(ctx)
	return memberFrom(leader), c.translate(ctx, err)
}

func memberFrom(m *etcd.Member) *Member {
	if m == nil {
		return nil
	}
	return &Member{ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs}
}
