// Reads by single calls of the generated stubs and through the SDK, by turns. Prints the two rates of each turn.
import assert from 'node:assert';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { bytes, Client } from 'quorate';

const [address, inFlight, turns] = process.argv.slice(2);

async function rate(read) {
  const began = performance.now();
  let count = 0;
  const user = async () => {
    while (performance.now() < began + 1000) assert((await read(`key${count++ % 10000}`)).length === 100);
  };
  await Promise.all(Array.from({ length: Number(inFlight) }, user));
  return Math.round((1000 * count) / (performance.now() - began));
}

const { KvService } = grpc.loadPackageDefinition(loadSync('quorate/kv/v1/kv_service.proto', { includeDirs: [process.env.PROTO] })).quorate.kv.v1;
const stub = new KvService(address, grpc.credentials.createInsecure());
const get = promisify(stub.get.bind(stub));
const single = async (key) => (await get({ key: Buffer.from(key) }, { deadline: Date.now() + 5000 })).siblings[0].value;
const client = new Client(address);
const bucket = client.bucket('default', bytes);
for (let turn = 0; turn < Number(turns); turn++) console.log(await rate(single), await rate((key) => bucket.get(key)));
client.close();
stub.close();
