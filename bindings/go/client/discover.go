package client

import (
	"fmt"
	"net"
)

// Discoverer finds the endpoints of a cluster.
type Discoverer interface {
	// Discover returns URLs for Config.Endpoints. The service name tells the clusters of one domain apart, and may be empty.
	Discover(domain string, serviceName string) ([]string, error)
}

// NewSRVDiscover returns a Discoverer that reads the SRV records _etcd-client-ssl._tcp and _etcd-client._tcp.
func NewSRVDiscover() Discoverer { return srvRecords{} }

// It does not use etcd.DiscoverSRV, because a program may have given net.DefaultResolver its own name servers.
type srvRecords struct{}

func (srvRecords) Discover(domain string, serviceName string) ([]string, error) {
	if serviceName != "" {
		serviceName = "-" + serviceName
	}
	secure, secureErr := lookUpEndpoints("https", "etcd-client-ssl"+serviceName, domain)
	plain, plainErr := lookUpEndpoints("http", "etcd-client"+serviceName, domain)
	if secureErr == nil || plainErr == nil {
		return append(secure, plain...), nil
	}
	return nil, fmt.Errorf("client: found no SRV records of etcd (%v; %w); check the domain and the service name", secureErr, plainErr)
}

func lookUpEndpoints(scheme, service, domain string) (endpoints []string, err error) {
	_, records, err := net.LookupSRV(service, "tcp", domain)
	for _, record := range records {
		endpoints = append(endpoints, fmt.Sprintf("%s://%s:%d", scheme, record.Target, record.Port))
	}
	return endpoints, err
}
