package quorate

import (
	"net"
)

// protectsToken reports whether a token on its way to this address is encrypted or stays on this
// machine.
func (c *Client) protectsToken(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	return c.config.TLS != nil || host == "localhost" || net.ParseIP(host).IsLoopback()
}
