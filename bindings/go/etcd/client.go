package etcd

// #include <etcd_client.h>
import "C"

import (
	"context"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// Client is a client of one cluster, for any number of goroutines. Close it; one that is forgotten is closed when the garbage
// collector finds it, unless it has a session, lock or registration.
type Client struct {
	c     *C.etcd_client
	queue *queue
	ended chan struct{} // closed by the goroutine that polls the queue
	hook  Hook
	log   *logger
	dials *dialErrors

	requests  atomic.Int32 // the calls of blockIfAlone that are in flight
	snapshots semaphore

	description    string
	requestTimeout time.Duration
	closeTimeout   time.Duration

	lock   sync.Mutex
	closed bool
	calls  sync.WaitGroup
	closer *closer
}

// New makes a client. It does not connect: that is for the first call. An endpoint without a scheme uses https.
func New(config Config) (*Client, error) { return open(config, false) }

func open(config Config, fromEnv bool) (*Client, error) {
	list, err := config.list()
	if err != nil {
		return nil, err
	}
	var log *logger
	if config.Log != nil {
		log = &logger{write: config.Log}
		defer log.await(context.Background(), logPatience)
	}
	dials := new(dialErrors)
	cConfig := C.etcd_config_new()
	if cConfig == nil {
		return nil, statusError(ErrNoMemory)
	}
	defer C.etcd_config_free(cConfig)
	if !fromEnv {
		// Any TLS setter makes a bare host:port use https, so that a password is not sent as plain text.
		C.etcd_config_set_insecure_skip_verify(cConfig, 0)
	}
	if err = config.fill(cConfig, list, log, dials); err == nil && fromEnv {
		err = fillFromEnv(cConfig)
	}
	if err != nil {
		return nil, err
	}
	// An empty one would give the library's default, and this package has none.
	hasRequestTimeout := list.last("request_timeout") != ""
	return newClient(config, cConfig, log, dials, hasRequestTimeout)
}

func newClient(config Config, cConfig *C.etcd_config, log *logger, dials *dialErrors, hasRequestTimeout bool) (*Client, error) {
	var cClient *C.etcd_client
	var cErr *C.etcd_error
	if status := C.etcd_client_new(cConfig, &cClient, &cErr); status != C.ETCD_OK {
		return nil, failure(status, cErr)
	}
	description, err := describe(cConfig, hasRequestTimeout)
	if err != nil {
		C.etcd_client_free(cClient)
		return nil, err
	}
	queue, err := newQueue()
	if err != nil {
		C.etcd_client_free(cClient)
		return nil, err
	}
	client := &Client{
		c: cClient, queue: queue, ended: make(chan struct{}), hook: config.Hook, log: log, dials: dials,
		snapshots: make(semaphore, mostBlockingCalls), description: description, closeTimeout: config.CloseTimeout, closer: newCloser(nil),
	}
	if client.closeTimeout <= 0 {
		client.closeTimeout = 5 * time.Second
	}
	// A Duration cannot hold more, and such a limit is as good as none.
	if ms := C.etcd_client_request_timeout_ms(client.c); hasRequestTimeout && ms <= math.MaxInt64/C.int64_t(time.Millisecond) {
		client.requestTimeout = duration(ms)
	}
	go poll(queue, client.ended)
	// In a goroutine, because all finalizers share one, which must not wait.
	runtime.SetFinalizer(client, func(client *Client) { go client.Close() })
	return client, nil
}

// Has no reference to the client, which would never be garbage otherwise.
func poll(queue *queue, ended chan<- struct{}) {
	defer close(ended)
	for queue.run() == nil {
	}
}

// Whether a call may begin. It ends with calls.Done.
func (c *Client) enter() bool {
	c.lock.Lock()
	defer c.lock.Unlock()
	if c.closed {
		return false
	}
	c.calls.Add(1)
	return true
}

// SetCredentials replaces the user name and password; an empty name means none. Sessions, locks and watchers go on, and use the
// new ones when they next log in. It sends nothing, so a wrong password shows in the next call.
func (c *Client) SetCredentials(username, password string) error {
	var a arguments
	defer a.free()
	cUsername, cPassword := a.text("user name", username), a.text("password", password)
	return c.direct(&a, func(cErr cError) C.etcd_status {
		return C.etcd_client_set_credentials(c.c, cUsername, cPassword, cErr)
	})
}

// SetToken replaces the token, or the user name and password; an empty one means none. Call it before the old token expires.
// Sessions, locks and watchers go on.
func (c *Client) SetToken(token string) error {
	var a arguments
	defer a.free()
	cToken := a.text("token", token)
	return c.direct(&a, func(cErr cError) C.etcd_status { return C.etcd_client_set_token(c.c, cToken, cErr) })
}

// SetHeader sets or replaces one of Config.Headers, such as an authorization that is about to expire. An empty value removes the
// header. Sessions, locks and watchers go on.
func (c *Client) SetHeader(name, value string) error {
	var a arguments
	defer a.free()
	cName, cValue := a.text("name", name), a.text("value", value)
	return c.direct(&a, func(cErr cError) C.etcd_status { return C.etcd_client_set_header(c.c, cName, cValue, cErr) })
}

// DescribeSettings gives the settings with which the client was created, as lines of "name = value", with defaults and without
// secrets.
func (c *Client) DescribeSettings() string { return c.description }

// Close ends the calls in flight and the watches with ErrClosed, and frees the client. Later calls fail with ErrClosed.
// It releases sessions, locks and registrations. If the library is still at work after Config.CloseTimeout, it returns
// ErrDeadlineExceeded, and the client is closed anyway.
// A further Close waits for the first, and returns nil.
func (c *Client) Close() error {
	return c.closer.run(context.Background(), func(isFirst bool) error {
		if !isFirst {
			return nil
		}
		return c.close()
	})
}

func (c *Client) close() error {
	c.lock.Lock()
	c.closed = true
	c.lock.Unlock()
	runtime.SetFinalizer(c, nil)
	var cErr *C.etcd_error
	status := C.etcd_client_close(c.c, milliseconds(c.closeTimeout), &cErr)
	// All futures end. Their callbacks run before the queue is freed, so every waiting goroutine returns.
	c.calls.Wait()
	c.queue.stop()
	<-c.ended
	c.queue.free()
	C.etcd_client_free(c.c)
	c.log.close(c.closeTimeout)
	return failure(status, cErr)
}
