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
	listed, err := fetch(ctx, api.client, (*etcd.Client).Members)
	if err != nil {
		return nil, err
	}
	members := make([]Member, len(listed))
	for i := range listed {
		members[i] = *memberFrom(&listed[i])
	}
	return members, nil
}

func (api *membersAPI) Add(ctx context.Context, peerURL string) (*Member, error) {
	var added *etcd.Member
	err := run(ctx, api.client, func(native *etcd.Client) (err error) {
		added, err = native.MemberAdd(ctx, peerURL)
		return err
	})
	return memberFrom(added), err
}

func (api *membersAPI) Remove(ctx context.Context, mID string) error {
	return run(ctx, api.client, func(native *etcd.Client) error { return native.MemberRemove(ctx, mID) })
}

func (api *membersAPI) Update(ctx context.Context, mID string, peerURLs []string) error {
	return run(ctx, api.client, func(native *etcd.Client) error { return native.MemberUpdate(ctx, mID, peerURLs) })
}

func (api *membersAPI) Leader(ctx context.Context) (*Member, error) {
	leader, err := fetch(ctx, api.client, (*etcd.Client).Leader)
	return memberFrom(leader), err
}

func memberFrom(m *etcd.Member) *Member {
	if m == nil {
		return nil
	}
	return &Member{ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs}
}
