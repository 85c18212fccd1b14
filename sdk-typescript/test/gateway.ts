import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { TestContext } from 'node:test';

export async function listen(context: TestContext, accept: (socket: Socket) => void): Promise<string> {
  const server = createServer(accept).listen(0, '127.0.0.1');
  await once(server, 'listening');
  context.after(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Leads connections to these addresses in turn. It can forget them, as a NAT gateway does. */
export async function startGateway(context: TestContext, addresses: readonly string[]) {
  const connections = { opened: 0, closed: 0 };
  const sockets: Socket[] = [];
  const address = await listen(context, (socket) => {
    const port = Number(addresses[connections.opened++ % addresses.length]!.split(':')[1]);
    const upstream = connect(port, '127.0.0.1');
    sockets.push(socket);
    socket.pipe(upstream).pipe(socket);
    for (const end of [socket, upstream]) end.setNoDelay().on('error', () => end.destroy());
    socket.on('close', () => {
      connections.closed++;
      upstream.destroy();
    });
  });
  context.after(() => sockets.forEach((socket) => socket.destroy()));
  const forget = (nextBytes: 'reset' | 'swallowed') => {
    for (const socket of sockets) {
      socket.unpipe().resume();
      if (nextBytes === 'reset') socket.once('data', () => socket.resetAndDestroy());
    }
  };
  return { address, connections, forget };
}
