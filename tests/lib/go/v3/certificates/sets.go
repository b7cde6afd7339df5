package main

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"net"
	"net/url"
)

func all(certificates ...*certificate) []*certificate { return certificates }

// One root signs the server's certificate.
func direct(name string, ofRoot change, ofServer ...change) set {
	root := authority(nil, "root", ofRoot)
	return set{name, all(server(root, ofServer...)), all(root), host}
}

// The server also sends an intermediate.
func chained(name string, ofRoot, ofMiddle change, ofServer ...change) set {
	root := authority(nil, "root", ofRoot)
	middle := authority(root, "middle", ofMiddle)
	return set{name, all(server(middle, ofServer...), middle), all(root), host}
}

// The client is given the server's own certificate.
func own(name string, issuer *certificate, changes ...change) set {
	own := server(issuer, changes...)
	return set{name, all(own), all(own), host}
}

func (s set) at(host string) set {
	s.host = host
	return s
}

func both(first, second change) change { return func(c *certificate) { first(c); second(c) } }

func plain(*certificate) {}

func permits(domain string) change {
	return func(c *certificate) { c.PermittedDNSDomains = []string{domain} }
}

func excludes(domain string) change {
	return func(c *certificate) { c.ExcludedDNSDomains = []string{domain} }
}

func uri(uri string) change {
	return func(c *certificate) { c.URIs = []*url.URL{must(url.Parse(uri))} }
}

// tests/differential/against_go/certificates.rs has the result of each set, under its name.
func sets() []set {
	rsa1024, rsa2048 := key(must(rsa.GenerateKey(rand.Reader, 1024))), key(must(rsa.GenerateKey(rand.Reader, 2048)))
	p384 := key(must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader)))
	edwards := key(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	forClients, forAnything := purpose(x509.ExtKeyUsageClientAuth), purpose(x509.ExtKeyUsageAny)
	onlySigns := usage(x509.KeyUsageDigitalSignature)
	loopback := func(c *certificate) { c.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1)} }
	unknown := extension(99, true, "\x05\x00")
	demandsPolicy := extension(36, false, "\x30\x03\x80\x01\x00")
	anyPolicy := extension(32, false, "\x30\x08\x30\x06\x06\x04\x55\x1d\x20\x00")
	mapsPolicy := extension(33, false, "\x30\x0c\x30\x0a\x06\x03\x2a\x03\x01\x06\x03\x2a\x03\x02")
	mapsAnyPolicy := extension(33, false, "\x30\x0d\x30\x0b\x06\x04\x55\x1d\x20\x00\x06\x03\x2a\x03\x02")

	root := authority(nil, "root")
	oldRoot, twin := authority(nil, "root", key(root.key), expired), authority(nil, "root")
	middle := authority(root, "middle")
	oldMiddle := authority(root, "middle", key(middle.key), expired)
	narrow := authority(root, "narrow", pathLength(0))
	lower := authority(narrow, "lower")
	issued := issue(root, "issued", names("other.test"))
	selfSigned := issue(nil, "self-signed", names("other.test"), onlySigns)
	signingServer := server(nil, isCA)

	return []set{
		direct("plain", plain),
		chained("intermediate", plain, plain),
		{"intermediate that is not sent", all(server(middle)), all(root), host},
		{"intermediate that is given", all(server(middle)), all(middle), host},
		{"chain out of order", all(server(middle), root, narrow, middle), all(root), host},
		{"root with another key", all(server(root)), all(twin), host},

		direct("expired server", plain, expired),
		direct("early server", plain, early),
		direct("expired root", expired),
		direct("early root", early),
		chained("expired intermediate", plain, expired),
		{"expired intermediate beside its root", all(server(oldMiddle)), all(root, oldMiddle), host},
		{"expired root beside its renewal", all(server(root)), all(oldRoot, root), host},
		{"expired intermediate beside its renewal", all(server(middle), oldMiddle, middle), all(root), host},
		direct("root since the year 1", since(1)),
		direct("root since 1960", since(1960)),
		direct("server since 1960", plain, since(1960)),

		direct("server for clients", plain, forClients),
		direct("root for clients", forClients),
		chained("intermediate for clients", plain, forClients),
		direct("server for anything", plain, forAnything),
		chained("intermediate for anything", plain, forAnything),

		chained("intermediate below pathlen 0", pathLength(0), plain),
		chained("intermediate below pathlen 1", pathLength(1), pathLength(0)),
		direct("root with pathlen 1000", pathLength(1000)),
		{"intermediate below an intermediate with pathlen 0", all(server(lower), lower, narrow), all(root), host},
		direct("root without keyCertSign", onlySigns),
		chained("intermediate without keyCertSign", plain, onlySigns),
		chained("no key usages", usage(0), usage(0)),
		direct("root with CA:FALSE", isNoCA),
		direct("root without basicConstraints", noBasicConstraints),
		chained("intermediate with CA:FALSE", plain, isNoCA),
		direct("root of version 1", version1),
		chained("intermediate of version 1", plain, version1),
		direct("server of version 1", plain, version1),
		direct("server that spells out CA:FALSE", plain, extension(19, true, "\x30\x03\x01\x01\x00")),

		direct("server with CA:TRUE", plain, isCA),
		chained("server with CA:TRUE below pathlen 0", plain, pathLength(0), isCA),
		{"server with CA:TRUE and a wrong signature", all(server(root, isCA)), all(twin), host},
		direct("server with CA:TRUE outside the constraint", permits("other.test"), isCA),
		{"server with CA:TRUE that was issued again", all(server(nil, isCA, key(signingServer.key))), all(signingServer), host},

		own("own, issued", root),
		own("own, self-signed", nil),
		own("own, with CA:TRUE", nil, isCA),
		own("own, with CA:TRUE, for clients", nil, isCA, forClients),
		own("own, expired", root, expired),
		own("own, for another name", nil, names("other.test")),
		{"signed by a server's issued certificate", all(server(issued)), all(issued), host},
		{"signed by a server's self-signed certificate", all(server(selfSigned)), all(selfSigned), host},

		direct("name in capitals", plain, names("ETCD.Example.Test")),
		direct("common name alone", plain, names()).at("server"),
		direct("wildcard", plain, names("*.example.test")),
		direct("short wildcard", plain, names("*.Etcd-Headless")).at("etcd-0.etcd-headless"),
		direct("short wildcard for two labels", plain, names("*.test")),
		direct("short wildcard for no label", plain, names("*.etcd")).at("etcd"),
		direct("star alone", plain, names("*")).at("etcd"),
		direct("star within a label", plain, names("etcd*.etcd")).at("etcd-0.etcd"),
		direct("address", plain, loopback).at("127.0.0.1"),
		direct("another address", plain, loopback).at("127.0.0.2"),
		direct("address as a DNS name", plain, names("127.0.0.1")).at("127.0.0.1"),

		direct("name within the constraint", permits("example.test")),
		chained("name that is excluded", plain, excludes("example.test")),
		direct("wildcard over an excluded name", excludes(host), names("*.example.test")),
		direct("short wildcard outside the constraint", permits("example.test"), names("*.etcd")).at("a.etcd"),
		direct("short wildcard within the constraint", permits("etcd"), names("*.etcd")).at("a.etcd"),
		direct("URI within the constraint", func(c *certificate) { c.PermittedURIDomains = []string{"a.test"} }, uri("spiffe://a.test/b")),
		direct("URI below a constraint on DNS names", permits("example.test"), uri("spiffe://a.test/b")),
		direct("URN below a constraint on DNS names", permits("example.test"), uri("urn:a:b")),
		direct("root with a critical constraint on registered IDs", extension(30, true, "\x30\x08\xa0\x06\x30\x04\x88\x02\x2a\x03")),

		direct("root with an unknown critical extension", unknown),
		chained("intermediate with an unknown critical extension", plain, unknown),
		direct("server with an unknown critical extension", plain, unknown),
		direct("root with critical certificatePolicies", policy(true, 1)),
		chained("intermediate with critical certificatePolicies", plain, policy(true, 1)),
		chained("intermediate with critical policyConstraints", plain, extension(36, true, "\x30\x03\x81\x01\x00")),
		chained("intermediate with critical inhibitAnyPolicy", plain, extension(54, true, "\x02\x01\x00")),
		chained("demanded policy that is shared", plain, both(demandsPolicy, policy(false, 1)), policy(false, 1)),
		chained("demanded policy below anyPolicy", plain, both(demandsPolicy, anyPolicy), policy(false, 1)),
		chained("demanded policy that differs", plain, both(demandsPolicy, policy(false, 1)), policy(false, 2)),
		chained("demanded policy that is mapped", plain, both(both(demandsPolicy, mapsPolicy), policy(false, 1)), policy(false, 2)),
		chained("anyPolicy that is mapped", plain, both(anyPolicy, mapsAnyPolicy)),

		direct("negative serial number", plain, replaced("\x7f\x01\x02\x03\x04\x05", "\xff\x01\x02\x03\x04\x05")),
		direct("underscore in a PrintableString", plain, replaced("\x13\x06server", "\x13\x06ser_er")),
		direct("extension twice", plain, extension(99, false, "\x05\x00"), extension(99, false, "\x05\x00")),

		chained("P-384, Ed25519 and RSA", p384, edwards, rsa2048),
		direct("RSA-PSS", rsa2048, func(c *certificate) { c.SignatureAlgorithm = x509.SHA256WithRSAPSS }),
		direct("SHA-1", plain, func(c *certificate) { c.SignatureAlgorithm = x509.ECDSAWithSHA1 }),
		direct("root with RSA of 1024 bits", rsa1024),
		direct("server with RSA of 1024 bits", plain, rsa1024),
	}
}
