// Reads a setting from memory, before and after it changes.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"example.org/etcd/etcd"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func printHost(ctx context.Context, settings *etcd.Mirror, revision int64) error {
	if err := settings.Wait(ctx, revision); err != nil {
		return err
	}
	host, err := settings.Value("settings/host")
	if err == nil {
		fmt.Printf("host: %s\n", host)
	}
	return err
}

func run() error {
	client, err := etcd.FromEnv(etcd.Config{})
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	if _, err := client.KV().Put(ctx, "settings/host", "db1"); err != nil {
		return err
	}

	settings, err := client.Mirror("settings/")
	if err != nil {
		return err
	}
	defer settings.Close()
	if err := printHost(ctx, settings, 0); err != nil { // 0: the first state
		return err
	}

	written, err := client.KV().Put(ctx, "settings/host", "db2")
	if err != nil {
		return err
	}
	return printHost(ctx, settings, written.Revision)
}
