package quorate

import (
	"net"
	"strings"
)

const maxTokenLength = 1024

// RotateToken makes later calls use another token. Calls under way are not disturbed. Add the new
// token with "kvctl user token" first, then call RotateToken, and then revoke the old token.
//
// A new token takes a moment to reach all nodes. If a connected node refuses it, the client logs a
// warning, keeps the earlier token for that connection, and presents the new one again each second.
//
// RotateToken fails, and changes nothing, if the text cannot be a token or would travel in plaintext.
func (c *Client) RotateToken(token string) error {
	token = trimToken(token)
	invalid := func(r rune) bool { return r <= ' ' || r > '~' }
	if token == "" || len(token) > maxTokenLength || strings.ContainsFunc(token, invalid) {
		return invalidRequest("", "a token is one word of 1 to %d ASCII characters, as 'kvctl user token' prints it; "+
			"the client keeps its present token", maxTokenLength)
	}
	for _, seed := range c.config.Seeds {
		if !c.protectsToken(seed) {
			return invalidRequest("", "the token would travel to %s in plaintext, and was not set; set Config.TLS", seed)
		}
	}
	if earlier := c.token.Swap(&token); *earlier != token {
		// The ring lists only the buckets in which the user has a right.
		c.refreshRing(nil)
	}
	return nil
}

func (c *Client) currentToken() string {
	return *c.token.Load()
}

// trimToken removes what surrounds a token in a file: a byte order mark, and white space.
func trimToken(text string) string {
	return strings.TrimSpace(strings.TrimPrefix(text, "\ufeff"))
}

// protectsToken reports whether a token on its way to this address is encrypted or stays on this
// machine.
func (c *Client) protectsToken(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	return c.config.TLS != nil || host == "localhost" || net.ParseIP(host).IsLoopback()
}
