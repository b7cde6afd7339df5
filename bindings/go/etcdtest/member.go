package etcdtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"example.org/etcd/etcd"
)

const startTimeout = time.Minute

var errPortTaken = errors.New("another program has taken its port")

// What stays the same from one start of etcd to the next.
type member struct {
	program, folder      string
	clientPort, peerPort int
}

// Another program may take a port before etcd binds it.
func startOnFreePorts(program, folder string) (m member, running *process, err error) {
	for range 5 {
		m = member{program: program, folder: folder}
		if m.clientPort, m.peerPort, err = freePorts(); err != nil {
			break
		}
		if running, err = m.start(); !errors.Is(err, errPortTaken) {
			break
		}
		os.RemoveAll(m.dataFolder())
	}
	return m, running, err
}

// They are below the range of outgoing connections, one of which could otherwise take a port while the server is stopped.
func freePorts() (client, peer int, err error) {
	var ports []int
	for range 100 {
		port := 10000 + rand.IntN(20000)
		var listener net.Listener
		if listener, err = net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err != nil {
			continue
		}
		defer listener.Close()
		if ports = append(ports, port); len(ports) == 2 {
			return ports[0], ports[1], nil
		}
	}
	return 0, 0, fmt.Errorf("found no free port: %w", err)
}

func url(port int) string { return fmt.Sprint("http://127.0.0.1:", port) }

func (m member) dataFolder() string { return filepath.Join(m.folder, "data") }

// No other server has it.
func (m member) name() string { return filepath.Base(m.folder) }

func (m member) command() *exec.Cmd {
	client, peer := url(m.clientPort), url(m.peerPort)
	command := exec.Command(m.program, "--name", m.name(), "--data-dir", m.dataFolder(),
		"--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", m.name()+"="+peer,
		"--heartbeat-interval", "10", "--election-timeout", "100") // it waits for an election at each start
	command.Env = []string{}
	for _, variable := range os.Environ() {
		// etcd reads these as flags, and refuses one that is given twice.
		if !strings.HasPrefix(variable, "ETCD_") || strings.HasPrefix(variable, "ETCD_UNSUPPORTED_ARCH=") {
			command.Env = append(command.Env, variable)
		}
	}
	return command
}

func (m member) start() (*process, error) {
	log, err := os.Create(filepath.Join(m.folder, "log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	command := m.command()
	command.Stdout, command.Stderr = log, log
	running, err := startProcess(command)
	if err != nil {
		return nil, err
	}
	if err = m.waitForAnswer(running); err == nil {
		return running, nil
	}
	running.kill()
	logged, _ := os.ReadFile(log.Name())
	if strings.Contains(string(logged), "bind: ") {
		err = errPortTaken
	}
	return nil, fmt.Errorf("%s did not start: %w. Its log:\n%s", m.program, err, logged)
}

func (m member) waitForAnswer(running *process) error {
	client, err := etcd.New(etcd.Config{Endpoints: []string{url(m.clientPort)}, Protocol: 3})
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(running.alive, startTimeout)
	defer cancel()
	for {
		if err = m.ask(ctx, client); err == nil {
			return nil
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			if running.alive.Err() != nil {
				return errors.New("it has exited")
			}
			return fmt.Errorf("no answer within %v: %w", startTimeout, err)
		}
	}
}

func (m member) ask(ctx context.Context, client *etcd.Client) error {
	// A linearizable read needs a leader.
	_, err := client.KV().Get(ctx, "ready")
	var members []etcd.Member
	if err == nil {
		members, err = client.Members(ctx)
	}
	if isLoginRequired(err) { // a test has enabled it before a restart
		return nil
	}
	if err == nil && !hasName(members, m.name()) {
		return errPortTaken
	}
	return err
}

func isLoginRequired(err error) bool {
	return errors.Is(err, etcd.ErrAuth) || errors.Is(err, etcd.UserEmpty)
}

func hasName(members []etcd.Member, name string) bool {
	for _, member := range members {
		if member.Name == name {
			return true
		}
	}
	return false
}
