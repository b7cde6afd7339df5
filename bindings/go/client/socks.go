package client

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strconv"
)

// These numbers are from RFC 1928 and RFC 1929.
const (
	socksVersion      = 5
	socksLoginVersion = 1
	socksNoLogin      = 0
	socksPassword     = 2
	socksConnect      = 1
	socksIPv4         = 1
	socksName         = 3
	socksIPv6         = 4
	socksLongestText  = 255
)

var errNotSOCKS = errors.New("it does not speak SOCKS 5; check the URL from Transport.Proxy")

// Asks a SOCKS proxy to connect to the address. As with net/http, the proxy resolves a name.
func askSOCKS(conn net.Conn, user *url.Userinfo, address string) error {
	target, err := socksAddress(address)
	if err != nil {
		return err
	}
	if err := socksLogIn(conn, user); err != nil {
		return err
	}
	reply, err := exchange(conn, append([]byte{socksVersion, socksConnect, 0}, target...), 5)
	if err != nil {
		return err
	}
	if reply[1] != 0 {
		return fmt.Errorf("it has answered with the SOCKS error %d; check that it may and can reach %s", reply[1], address)
	}
	// The reply ends with an address, of which one byte has been read, and a port.
	rest, known := map[byte]int{socksIPv4: net.IPv4len - 1, socksIPv6: net.IPv6len - 1, socksName: int(reply[4])}[reply[3]]
	if !known {
		return errNotSOCKS
	}
	_, err = io.ReadFull(conn, make([]byte, rest+2))
	return err
}

func socksAddress(address string) (encoded []byte, err error) {
	host, digits, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil {
		return nil, err
	}
	switch ip := net.ParseIP(host); {
	case ip.To4() != nil:
		encoded = append([]byte{socksIPv4}, ip.To4()...)
	case ip != nil:
		encoded = append([]byte{socksIPv6}, ip...)
	case len(host) > socksLongestText:
		return nil, errors.New("the endpoint's host name is too long for SOCKS; use one of at most 255 bytes")
	default:
		encoded = appendCounted([]byte{socksName}, host)
	}
	return binary.BigEndian.AppendUint16(encoded, uint16(port)), nil
}

func socksLogIn(conn net.Conn, user *url.Userinfo) error {
	offer := []byte{socksVersion, 1, socksNoLogin}
	if user != nil {
		offer = []byte{socksVersion, 2, socksNoLogin, socksPassword}
	}
	choice, err := exchange(conn, offer, 2)
	switch {
	case err != nil:
		return err
	case choice[0] != socksVersion:
		return errNotSOCKS
	case choice[1] == socksNoLogin:
		return nil
	case choice[1] != socksPassword || user == nil:
		return errors.New("it demands a login that was not offered; let it accept a password, and put user:password@ into its URL")
	}
	password, _ := user.Password()
	if len(user.Username()) > socksLongestText || len(password) > socksLongestText {
		return errors.New("the user name or password is too long for SOCKS; use at most 255 bytes for each")
	}
	verdict, err := exchange(conn, appendCounted(appendCounted([]byte{socksLoginVersion}, user.Username()), password), 2)
	if err == nil && verdict[1] != 0 {
		return errors.New("it has refused the login; check the user name and password in its URL")
	}
	return err
}

func appendCounted(message []byte, text string) []byte {
	return append(append(message, byte(len(text))), text...)
}

func exchange(conn net.Conn, message []byte, replyLength int) ([]byte, error) {
	if _, err := conn.Write(message); err != nil {
		return nil, err
	}
	reply := make([]byte, replyLength)
	_, err := io.ReadFull(conn, reply)
	return reply, err
}
