package client

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"example.org/etcd/etcd"
)

// DefaultRequestTimeout is a value for programs to make contexts with. No call applies it by itself.
var DefaultRequestTimeout = 5 * time.Second

// EndpointSelectionMode says which endpoint gets the calls.
type EndpointSelectionMode int

const (
	// EndpointSelectionRandom stays with any one endpoint until it fails.
	EndpointSelectionRandom EndpointSelectionMode = iota
	// EndpointSelectionPrioritizeLeader turns to the leader at each Sync.
	EndpointSelectionPrioritizeLeader
)

// Config is how to reach a cluster. Only Endpoints is required.
type Config struct {
	// Endpoints are URLs with a scheme, such as http://10.0.0.1:2379.
	Endpoints []string

	// Transport must be an *http.Transport, whose dialer, proxy and TLS settings New copies. Nil means DefaultTransport.
	Transport CancelableTransport

	// CheckRedirect limits the redirects of one request. Nil means DefaultCheckRedirect.
	CheckRedirect CheckRedirectFunc

	// Without a Username, the client does not log in, and New refuses a Password.
	Username string
	Password string

	// HeaderTimeoutPerRequest is how long one endpoint may take to begin its response. It does not limit the wait for an event.
	// With 0, the endpoints share the time until the context's deadline.
	HeaderTimeoutPerRequest time.Duration

	SelectionMode EndpointSelectionMode

	// Adjust, which the original lacks, may change the settings that New has derived from the other fields.
	// What it sets wins over the variable ETCD_CLIENT_SETTINGS.
	Adjust func(*etcd.Config)
}

func (cfg Config) settings(redirects redirectLimit) (etcd.Config, error) {
	if err := checkEndpoints(cfg.Endpoints); err != nil {
		return etcd.Config{}, err
	}
	if cfg.SelectionMode != EndpointSelectionRandom && cfg.SelectionMode != EndpointSelectionPrioritizeLeader {
		return etcd.Config{}, fmt.Errorf("client: Config.SelectionMode is %d; use EndpointSelectionRandom or "+
			"EndpointSelectionPrioritizeLeader", cfg.SelectionMode)
	}
	settings := etcd.Config{
		Endpoints:    cfg.Endpoints,
		Username:     cfg.Username,
		Password:     cfg.Password,
		SelectLeader: cfg.SelectionMode == EndpointSelectionPrioritizeLeader,
		MaxRedirects: redirects.setting(),
		NewKeysAsSet: true,
	}
	if cfg.HeaderTimeoutPerRequest > 0 {
		settings.HeaderTimeout = cfg.HeaderTimeoutPerRequest
	}
	if err := useTransport(&settings, cfg.Transport); err != nil {
		return etcd.Config{}, err
	}
	if debugging.Load() {
		settings.Log, settings.LogLevel = printDebug, etcd.LogDebug
	}
	if err := cfg.customize(&settings); err != nil {
		return etcd.Config{}, err
	}
	return detached(settings), nil
}

// The settings are used again after New, when the program may have changed its slices and maps.
func detached(settings etcd.Config) etcd.Config {
	settings.Endpoints = slices.Clone(settings.Endpoints)
	settings.CAPEM = slices.Clone(settings.CAPEM)
	settings.CertPEM = slices.Clone(settings.CertPEM)
	settings.KeyPEM = slices.Clone(settings.KeyPEM)
	settings.Headers, settings.Settings = copyMap(settings.Headers), copyMap(settings.Settings)
	return settings
}

// Unlike maps.Clone, it never returns nil, so the copy can be written to.
func copyMap(pairs map[string]string) map[string]string {
	copied := map[string]string{}
	maps.Copy(copied, pairs)
	return copied
}

func withProtocol(settings etcd.Config, protocol int) etcd.Config {
	settings.Protocol, settings.Settings = protocol, copyMap(settings.Settings)
	delete(settings.Settings, "protocol") // It would win over the field.
	return settings
}

// Where the original fails, the package etcd would guess: localhost for an empty list, and https for a missing scheme.
func checkEndpoints(endpoints []string) error {
	if len(endpoints) == 0 {
		return ErrNoEndpoints
	}
	for i, endpoint := range endpoints {
		if !strings.Contains(endpoint, "://") {
			// The text is left out, because it may have a password.
			return fmt.Errorf("client: endpoint %d of %d has no scheme; begin it with http:// or https://", i+1, len(endpoints))
		}
	}
	return nil
}
