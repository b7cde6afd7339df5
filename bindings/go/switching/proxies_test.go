package switching

import (
	"bufio"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
)

// Both proxies admit only ann:secret, and lead only from one address, at which nothing listens, to their target.

func httpProxy(address, target string) func(net.Conn) {
	return func(conn net.Conn) {
		request, err := http.ReadRequest(bufio.NewReader(conn))
		if err != nil || request.Method != http.MethodConnect || request.Host != address || request.Header.Get("Team") != "blue" ||
			request.Header.Get("Proxy-Authorization") != "Basic "+base64.StdEncoding.EncodeToString([]byte("ann:secret")) {
			io.WriteString(conn, "HTTP/1.1 407 No\r\n\r\n")
			return
		}
		io.WriteString(conn, "HTTP/1.1 200 OK\r\n\r\n")
		forward(conn, target)
	}
}

func socksProxy(address, target string) func(net.Conn) {
	return func(conn net.Conn) {
		counted := func() string { return string(take(conn, int(take(conn, 1)[0]))) }
		take(conn, 1)
		counted()
		conn.Write([]byte{5, 2})
		take(conn, 1)
		if counted()+":"+counted() != "ann:secret" {
			conn.Write([]byte{1, 1})
			return
		}
		conn.Write([]byte{1, 0})
		var host string
		if take(conn, 4)[3] == 3 {
			host = counted()
		} else {
			host = net.IP(take(conn, 4)).String()
		}
		if fmt.Sprint(host, ":", binary.BigEndian.Uint16(take(conn, 2))) == address {
			conn.Write([]byte{5, 0, 0, 1, 0, 0, 0, 0, 0, 0})
			forward(conn, target)
		}
	}
}

// Reads that many bytes. Those that do not come are zero.
func take(conn net.Conn, count int) []byte {
	data := make([]byte, count)
	io.ReadFull(conn, data)
	return data
}
