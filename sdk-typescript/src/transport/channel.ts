import { Socket } from 'node:net';
import * as grpc from '@grpc/grpc-js';

/** A gRPC client that also tells how many bytes have arrived, since gRPC itself reports only whole messages. */
export class Channel extends grpc.Client {
  /** A name with several addresses may have several sockets for a moment. */
  private readonly sockets: ReadonlySet<Socket>;

  /** The credentials must belong to this channel alone. */
  constructor(target: string, credentials: grpc.ChannelCredentials, options: grpc.ChannelOptions) {
    const sockets = openSocketsOf(credentials);
    super(target, credentials, options);
    this.sockets = sockets;
  }

  /** This includes the parts of TLS records. It stays 0 with a release of grpc-js that does not show its sockets. */
  get bytesRead(): number {
    let bytes = 0;
    for (const socket of this.sockets) bytes += socket.bytesRead;
    return bytes;
  }
}

/** grpc-js hands each TCP socket to a connector of the credentials. That is no public API, so nothing is presumed. */
function openSocketsOf(credentials: object): ReadonlySet<Socket> {
  const sockets = new Set<Socket>();
  observe(credentials, '_createSecureConnector', (connector) =>
    observe(connector, 'connect', (_, socket) => {
      if (!(socket instanceof Socket)) return;
      sockets.add(socket);
      socket.once('close', () => sockets.delete(socket));
    }),
  );
  return sockets;
}

/** If the object has this method, the observer gets the result and the first argument of each call. */
function observe(object: unknown, name: string, observer: (result: unknown, argument: unknown) => void): void {
  if (typeof object !== 'object' || object === null) return;
  const method: unknown = Reflect.get(object, name);
  if (typeof method !== 'function') return;
  Reflect.set(object, name, (...args: unknown[]) => {
    const result: unknown = Reflect.apply(method, object, args);
    observer(result, args[0]);
    return result;
  });
}
