// Unary calls with the bytes of UnaryCallsIT.
import { readFileSync } from 'node:fs';
import * as grpc from '@grpc/grpc-js';

const connect = (algorithm) => new grpc.Client(process.argv[2], grpc.credentials.createInsecure(), { 'grpc.default_compression_algorithm': algorithm });
const clients = { identity: connect(0), gzip: connect(2) };
const same = (bytes) => bytes;
for (const line of readFileSync(0, 'utf8').trim().split('\n')) {
  const [method, request, compression, name, value] = line.split(' ');
  const headers = grpc.Metadata.fromHttp2Headers({ [name]: value });
  const [error, answer] = await new Promise((resolve) => clients[compression].makeUnaryRequest(
    method, same, same, Buffer.from(request.slice(1), 'hex'), headers, { deadline: Date.now() + 20000 }, (...result) => resolve(result)));
  const bytes = answer ?? error.metadata.get('grpc-status-details-bin')[0] ?? '';
  console.log(`${error?.code ?? 0} x${bytes.toString('hex')} x${Buffer.from(error?.details ?? '').toString('hex')}`);
}
Object.values(clients).forEach((client) => client.close());
