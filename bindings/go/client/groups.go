package client

import (
	"context"
	"errors"
	"sync"
	"time"

	"example.org/etcd/etcd"
)

// A group is the clients with equal settings that use one client of the library, and so its connections.
type group struct {
	likeness likeness
	native   *etcd.Client
	detects  bool // the settings name no protocol

	joined, alive int // numbers of clients, under the lock of openGroups

	opening sync.Once
	onlyV2  *etcd.Client // keeps a connection for asking whether v2 is served, when native speaks v3
}

// The garbage collector may run just before a program makes its next client.
const waitForSuccessor = time.Second

// These are the groups that a new client can join.
var openGroups = groupTable{groups: map[likeness]*group{}}

type groupTable struct {
	lock   sync.Mutex
	groups map[likeness]*group
}

func (t *groupTable) join(like likeness, settings etcd.Config) (g *group, isNew bool, err error) {
	// A client without a likeness takes no lock, because its log could call New.
	isShared := like != likeness{}
	if isShared {
		t.lock.Lock()
		defer t.lock.Unlock()
		if g = t.groups[like]; g != nil && g.isUsable() {
			g.joined++
			g.alive++
			return g, false, nil
		}
	}
	native, err := etcd.New(settings)
	if err != nil {
		return nil, false, err
	}
	g = &group{likeness: like, native: native, detects: native.Protocol() == 0, joined: 1, alive: 1}
	if isShared {
		t.groups[like] = g
	}
	return g, true, nil
}

// After a panic, even one in the background that no call has reported yet, the library refuses every call of that client.
func (g *group) isUsable() bool {
	_, err := g.native.Endpoints()
	return err == nil
}

// Counts a client out. A group that has had several waits a moment for the next.
func (t *groupTable) leave(g *group) {
	isEmpty := func() bool {
		g.alive--
		return g.alive == 0
	}
	if !t.closeIfAlone(g) {
		time.AfterFunc(waitForSuccessor, func() { t.closeIf(g, isEmpty) })
	}
}

// A group that has ever had a second client stays open, because a call of that client may be in flight.
func (t *groupTable) closeIfAlone(g *group) bool {
	return t.closeIf(g, func() bool { return g.joined == 1 })
}

// Admits no more clients to a group if a condition holds, which runs under the lock. The garbage collector does the rest.
func (t *groupTable) closeIf(g *group, condition func() bool) bool {
	t.lock.Lock()
	defer t.lock.Unlock()
	holds := condition()
	if holds && t.groups[g.likeness] == g {
		delete(t.groups, g.likeness)
	}
	return holds
}

// Says whether a new client would surely choose the group's protocol. The cluster may have begun or ceased to serve v2.
func (g *group) hasRightProtocol(ctx context.Context, settings etcd.Config) bool {
	const anyKey = "/_protocol"
	// The probe may try every endpoint, so one silent member would use up the call's time.
	limit := time.Second
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline)/4 < limit {
		limit = time.Until(deadline) / 4
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	switch protocol := g.native.Protocol(); {
	case protocol == 0 || !g.detects:
		return true
	case protocol == 2:
		_, err := g.native.Get(ctx, anyKey, localRead)
		return err == nil || errors.Is(err, etcd.ErrAPI)
	}
	g.opening.Do(func() { g.onlyV2, _ = etcd.New(withProtocol(settings, 2)) })
	if g.onlyV2 == nil {
		return false
	}
	_, err := g.onlyV2.Get(ctx, anyKey, localRead)
	return errors.Is(err, etcd.ErrAPINotServed)
}
