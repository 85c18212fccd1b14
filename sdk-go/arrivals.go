package quorate

import (
	"context"
	"net"

	"google.golang.org/grpc/credentials"
)

// smallReadBytes is the size up to which a read of the socket is no sign of life. A load balancer sends small
// frames of its own, also while the node behind it is frozen.
const smallReadBytes = 512

// observedCredentials report the parts of a long answer as they arrive, since gRPC shows only whole messages.
// They wrap the socket that the dialer has opened. A dialer that wrapped it would keep gRPC from setting
// TCP_USER_TIMEOUT.
type observedCredentials struct {
	credentials.TransportCredentials
	onBytes func(count int)
}

func (c observedCredentials) ClientHandshake(ctx context.Context, authority string, socket net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return c.TransportCredentials.ClientHandshake(ctx, authority, observedSocket{socket, c.onBytes})
}

func (c observedCredentials) Clone() credentials.TransportCredentials {
	return observedCredentials{c.TransportCredentials.Clone(), c.onBytes}
}

type observedSocket struct {
	net.Conn
	onBytes func(count int)
}

func (s observedSocket) Read(buffer []byte) (int, error) {
	count, err := s.Conn.Read(buffer)
	if count > smallReadBytes {
		s.onBytes(count)
	}
	return count, err
}
