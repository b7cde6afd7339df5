package switching

import (
	"bytes"
	"context"
	"encoding/binary"
	"net"
	"strings"
	"testing"

	"go.etcd.io/etcd/client/v2"
)

// Answers one question, as DNS over TCP frames it. The service "blue" is at db.test, port 2379, and nothing else exists.
func answerSRV(conn net.Conn) {
	defer conn.Close()
	query := take(conn, int(binary.BigEndian.Uint16(take(conn, 2))))
	const header = 12
	question := string(query[header : header+bytes.IndexByte(query[header:], 0)+5])
	reply := string(query[:2]) + "\x85\x83\x00\x01\x00\x00\x00\x00\x00\x00" + question
	if strings.Contains(question, "_etcd-client-blue\x04_tcp") || strings.Contains(question, "_etcd-client-ssl-blue\x04_tcp") {
		reply = string(query[:2]) + "\x85\x80\x00\x01\x00\x01\x00\x00\x00\x00" + question +
			"\xc0\x0c\x00\x21\x00\x01\x00\x00\x00\x00\x00\x0f" + "\x00\x00\x00\x00\x09\x4b\x02db\x04test\x00"
	}
	conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(reply))), reply...))
}

func TestDiscovery(t *testing.T) {
	defer func(usual *net.Resolver) { net.DefaultResolver = usual }(net.DefaultResolver)
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go answerSRV(far)
		return near, nil
	}}
	endpoints, err := client.NewSRVDiscover().Discover("cluster.test.", "blue")
	check(t, err)
	equal(t, endpoints, []string{"https://db.test.:2379", "http://db.test.:2379"})
	equal(t, len(clientAt(t, endpoints...).Endpoints()), 2)
	equal(t, errorOf(client.NewSRVDiscover().Discover("cluster.test.", "")) != nil, true)
}
