// For each line of its input, this program generates the sets of sets.go, starts a TLS server for each, and prints one
// line of JSON with what crypto/tls says about them. The servers run until the input ends.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"os"
)

// A set is what a server shows, and what a client is given.
type set struct {
	name string
	// The server's own certificate comes first.
	sent    []*certificate
	trusted []*certificate
	host    string
}

type served struct {
	Name     string `json:"name"`
	Endpoint string `json:"endpoint"`
	Host     string `json:"host"`
	Trusted  string `json:"trusted"`
	// It is empty if Go has connected.
	Refusal string `json:"refusal"`
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func answer(writer http.ResponseWriter, _ *http.Request) {
	writer.Header().Set("X-Etcd-Index", "1")
	_, _ = io.WriteString(writer, `{"action":"get","node":{"key":"/a","value":"b","modifiedIndex":1,"createdIndex":1}}`)
}

func serve(set set) served {
	shown := tls.Certificate{PrivateKey: set.sent[0].key}
	for _, certificate := range set.sent {
		shown.Certificate = append(shown.Certificate, certificate.der)
	}
	listener := must(tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{shown}}))
	server := http.Server{Handler: http.HandlerFunc(answer), ErrorLog: log.New(io.Discard, "", 0)}
	go func() { log.Fatal(server.Serve(listener)) }()

	result := served{Name: set.name, Endpoint: "https://" + listener.Addr().String(), Host: set.host}
	for _, certificate := range set.trusted {
		result.Trusted += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.der}))
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(result.Trusted))
	connection, err := tls.Dial("tcp", listener.Addr().String(), &tls.Config{RootCAs: roots, ServerName: set.host})
	if err != nil {
		result.Refusal = err.Error()
	} else {
		_ = connection.Close()
	}
	return result
}

func main() {
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var all []served
		for _, set := range sets() {
			all = append(all, serve(set))
		}
		if err := json.NewEncoder(os.Stdout).Encode(all); err != nil {
			log.Fatal(err)
		}
	}
}
