package main

import (
	"fmt"

	"example.org/etcd/etcd"
)

func lease() {
	scenario("lease")
	id := must(client.Grant(ctx, ttl)).ID
	must(kv.Put(ctx, "leased", "x", etcd.WithLease(id)))
	lease := must(client.TimeToLive(ctx, id, true))
	fmt.Printf("granted %v s, key %q\n", lease.GrantedTTL.Seconds(), lease.Keys[0])
	check(client.Revoke(ctx, id))
	printGet("leased")
	printError(client.KeepAliveOnce(ctx, id))
}

func session() {
	scenario("session")
	session := must(client.NewSession(ctx, ttl))
	must(kv.Put(ctx, "owned", "x", etcd.WithLease(session.Lease())))
	statement("the session is alive", session.Err() == nil)
	check(session.Close(ctx))
	statement("the session is alive", session.Err() == nil)
	printGet("owned")
}

func registration() {
	scenario("registration")
	registration := must(client.Register("service", "here", ttl))
	check(registration.Wait(ctx))
	printGet("service")
	check(registration.Close(ctx))
	printGet("service")
}

func lock() *etcd.Lock {
	scenario("lock")
	lock := must(client.Lock(ctx, "job", &etcd.LockOptions{Value: "first", TTL: ttl}))
	statement("the lock is held", lock.Err() == nil)
	fmt.Printf("holder %q\n", must(client.Holder(ctx, "job")).Value)
	printError(client.Lock(ctx, "job", &etcd.LockOptions{TTL: ttl, NoWait: true}))
	must(kv.Put(ctx, "fenced", "one", etcd.WithFence(lock)))
	check(lock.Unlock(ctx))
	statement("nobody holds it", must(client.Holder(ctx, "job")) == nil)
	return lock
}

func lostLock(first *etcd.Lock) {
	scenario("lost lock")
	lock := must(client.Lock(ctx, "job", &etcd.LockOptions{TTL: ttl}))
	statement("the revision has risen", lock.Revision() > first.Revision())
	held, cancel := lock.Context(ctx)
	defer cancel()
	must(kv.Delete(ctx, lock.Key()))
	<-held.Done()
	statement("the lock is held", lock.Err() == nil)
	printError(kv.Put(ctx, "fenced", "two", etcd.WithFence(lock)))
	fmt.Println(failure(lock.Unlock(ctx)).Status.Name())
	printGet("fenced")
}
