package etcd_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestV3UsersAndRoles(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	name := fmt.Sprint("go-", time.Now().UnixNano())
	wantEqual(t, try(client.AuthStatus(ctx)).ok(t), false)
	wantError(t, client.RoleAdd(ctx, name), nil)
	wantEqual(t, slices.Contains(try(client.RoleList(ctx)).ok(t), name), true)
	for _, end := range []string{"", "b"} {
		wantError(t, client.RoleGrantPermission(ctx, name, "a\x00", end, etcd.PermWrite), nil)
		wantEqual(t, try(client.RolePermissions(ctx, name)).ok(t), []etcd.Permission{{Key: "a\x00", RangeEnd: end, Type: etcd.PermWrite}})
		wantError(t, client.RoleRevokePermission(ctx, name, "a\x00", end), nil)
	}
	wantError(t, client.RoleGrantKeys(ctx, name, etcd.PermReadWrite, "/a*"), nil)
	wantError(t, client.RoleRevokeKeys(ctx, name, etcd.PermWrite, "/a*"), nil)
	wantEqual(t, fmt.Sprint(client.RoleKeys(ctx, name)), "[/a*] [] <nil>")

	wantError(t, client.UserAddWithoutPassword(ctx, name), nil)
	wantError(t, client.UserAdd(ctx, name, "secret"), etcd.UserExists)
	wantEqual(t, slices.Contains(try(client.UserList(ctx)).ok(t), name), true)
	wantError(t, client.UserGrantRole(ctx, name, name), nil)
	wantEqual(t, try(client.UserRoles(ctx, name)).ok(t), []string{name})
	wantError(t, client.UserRevokeRole(ctx, name, name), nil)
	wantError(t, client.UserDelete(ctx, name), nil)
	wantError(t, client.RoleDelete(ctx, name), nil)
	wantError(t, testClient(t).UserChangePassword(ctx, name, "secret"), etcd.UserNotFound)
	if revision, err := client.AuthRevision(ctx); revision == 0 {
		wantError(t, err, etcd.ErrUnsupported)
	}
}

func TestV3ALearnerIsAddedAndRemoved(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	peer, _ := silentServer(t)
	var added attempt[*etcd.Member]
	eventually(t, "the cluster accepts a learner", func() bool {
		putKeys(t, client, "a")
		added = try(client.MemberAddAsLearner(ctx, peer))
		return !errors.Is(added.err, etcd.ErrMembers)
	})
	learner := added.ok(t)
	// Old etcd can drop a member change that directly follows another, so a write comes between them.
	settled := func() *etcd.Client {
		putKeys(t, client, "a")
		return client
	}
	defer func() { wantError(t, settled().MemberRemove(ctx, learner.ID), nil) }()
	wantEqual(t, learner.IsLearner, true)
	wantError(t, client.MoveLeader(ctx, learner.ID), etcd.BadLeaderTransferee)
	wantError(t, settled().MemberPromote(ctx, "1"), etcd.MemberNotFound)
	wantError(t, settled().MemberUpdate(ctx, "1", []string{peer}), etcd.ErrMembers)
	try(client.MemberAdd(ctx, "no URL")).fails(t, etcd.ErrInvalidArgument)
}

func TestV3ADowngradeIsValidated(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	var minor int
	try(fmt.Sscanf(try(client.Status(ctx, "")).ok(t).Version, "3.%d", &minor)).ok(t)
	version, err := client.Downgrade(ctx, etcd.DowngradeValidate, fmt.Sprintf("3.%d", minor-1))
	if minor < 5 {
		wantError(t, err, etcd.ErrAPINotServed)
		return
	}
	wantEqual(t, try(version, err).ok(t)[:3], fmt.Sprintf("3.%d", minor))
}

func TestV3Maintenance(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	endpoint, revision := v3Config(t).Endpoints[0], putKeys(t, client, "a")
	wantEqual(t, try(client.Status(ctx, endpoint)).ok(t).LeaderID, try(client.Leader(ctx)).ok(t).ID)
	wantEqual(t, try(client.HashKV(ctx, "", revision)).ok(t).Revision, revision)
	wantError(t, client.Defragment(ctx, endpoint), nil)
	wantError(t, client.AlarmDisarm(ctx, etcd.Alarm{}), nil)
}

func TestV3ASnapshotReportsItsProgress(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	path := tempPath(t, "snapshot.db")
	var last [2]int64
	wantError(t, client.SaveSnapshot(ctx, v3Config(t).Endpoints[0], path, func(received, total int64) {
		last = [2]int64{received, total}
	}), nil)
	size := try(os.Stat(path)).ok(t).Size()
	wantEqual(t, last, [2]int64{size, size})
}

func TestV3AnOutageIsReportedAndLogged(t *testing.T) {
	broken, connections := silentServer(t)
	ctx, cancel := context.WithCancel(testContext(t))
	defer cancel()
	go func() {
		for ctx.Err() == nil {
			select {
			case connection := <-connections:
				connection.Close()
			case <-ctx.Done():
			}
		}
	}()
	var logged atomic.Bool
	client := clientWith(t, etcd.Config{Endpoints: []string{broken}, Protocol: 3, Log: func(_ etcd.LogLevel, message string) {
		if strings.Contains(message, broken) {
			logged.Store(true)
		}
	}})
	try(client.Reachability(ctx, -time.Second)).fails(t, etcd.ErrInvalidArgument)
	changes := try(client.Reachability(ctx, 20*time.Millisecond)).ok(t)
	wantEqual(t, receive(t, changes) != nil, true)
	wantEqual(t, try(client.KV().Get(ctx, "a")).err != nil, true)
	eventually(t, "the failure is logged", logged.Load)
	wantError(t, client.SetEndpoints(v3Config(t).Endpoints...), nil)
	for receive(t, changes) != nil {
	}
	wantError(t, ctx.Err(), nil)
	cancel()
	for range changes {
	}
}

func TestV3ArgumentsReachTheLibrary(t *testing.T) {
	client, ctx := v3Client(t), testContext(t)
	try(etcd.DiscoverSRV(ctx, "example.org", "", "no address")).fails(t, etcd.ErrInvalidArgument)
	try(client.Stats(ctx, "unknown")).fails(t, etcd.ErrInvalidArgument)
	wantError(t, client.StartAutoSync(time.Hour), nil)
	wantError(t, client.StopAutoSync(), nil)
	refused := try(client.Set(ctx, testKey(t), "", &etcd.SetOptions{TTL: -time.Second})).fails(t, etcd.ErrInvalidArgument)
	wantEqual(t, strings.HasPrefix(refused.Message, "TTL"), true)
}
