package main

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"math/big"
	"time"
)

const host = "etcd.example.test"

type certificate struct {
	x509.Certificate
	key crypto.Signer
	// It changes the signed part in a way that crypto/x509 would not write. The issuer's key must be on P-256.
	rewrite func([]byte) []byte
	der     []byte
}

type change func(*certificate)

// Without an issuer, the certificate is self-signed.
func issue(issuer *certificate, name string, changes ...change) *certificate {
	made := &certificate{key: must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))}
	made.Subject = pkix.Name{CommonName: name}
	made.SerialNumber = big.NewInt(0x7f0102030405)
	made.NotBefore, made.NotAfter = year(2020), year(2200)
	made.MaxPathLen = -1
	for _, change := range changes {
		change(made)
	}
	if issuer == nil {
		issuer = made
	}
	made.der = must(x509.CreateCertificate(rand.Reader, &made.Certificate, &issuer.Certificate, made.key.Public(), issuer.key))
	if made.rewrite != nil {
		var parts struct {
			Signed, Algorithm asn1.RawValue
			Signature         asn1.BitString
		}
		must(asn1.Unmarshal(made.der, &parts))
		parts.Signed.FullBytes = made.rewrite(parts.Signed.FullBytes)
		hash := sha256.Sum256(parts.Signed.FullBytes)
		signature := must(issuer.key.Sign(rand.Reader, hash[:], crypto.SHA256))
		parts.Signature = asn1.BitString{Bytes: signature, BitLength: 8 * len(signature)}
		made.der = must(asn1.Marshal(parts))
	}
	return made
}

func authority(issuer *certificate, name string, changes ...change) *certificate {
	return issue(issuer, name, append([]change{isCA, usage(x509.KeyUsageCertSign)}, changes...)...)
}

func server(issuer *certificate, changes ...change) *certificate {
	return issue(issuer, "server", append([]change{names(host)}, changes...)...)
}

func year(year int) time.Time { return time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC) }

func isCA(c *certificate)               { c.BasicConstraintsValid, c.IsCA = true, true }
func isNoCA(c *certificate)             { c.IsCA = false }
func noBasicConstraints(c *certificate) { c.BasicConstraintsValid, c.IsCA = false, false }
func expired(c *certificate)            { c.NotAfter = year(2021) }
func early(c *certificate)              { c.NotBefore = year(2199) }
func since(first int) change            { return func(c *certificate) { c.NotBefore = year(first) } }
func names(names ...string) change      { return func(c *certificate) { c.DNSNames = names } }
func usage(usage x509.KeyUsage) change  { return func(c *certificate) { c.KeyUsage = usage } }
func key(key crypto.Signer) change      { return func(c *certificate) { c.key = key } }

func purpose(purpose x509.ExtKeyUsage) change {
	return func(c *certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{purpose} }
}

func pathLength(limit int) change {
	return func(c *certificate) { c.MaxPathLen, c.MaxPathLenZero = limit, limit == 0 }
}

// The extension is 2.5.29.last.
func extension(last int, critical bool, value string) change {
	added := pkix.Extension{Id: []int{2, 5, 29, last}, Critical: critical, Value: []byte(value)}
	return func(c *certificate) { c.ExtraExtensions = append(c.ExtraExtensions, added) }
}

// The policy is 1.2.3.last.
func policy(critical bool, last byte) change {
	return extension(32, critical, "\x30\x07\x30\x05\x06\x03\x2a\x03"+string(last))
}

func replaced(from, to string) change {
	return func(c *certificate) {
		c.rewrite = func(signed []byte) []byte { return bytes.ReplaceAll(signed, []byte(from), []byte(to)) }
	}
}

// The version is the first field, and the extensions are the last.
func version1(c *certificate) {
	c.rewrite = func(signed []byte) []byte {
		var fields []asn1.RawValue
		must(asn1.Unmarshal(signed, &fields))
		return must(asn1.Marshal(fields[1 : len(fields)-1]))
	}
}
