import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import { credentials, loadPackageDefinition } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import * as imported from 'quorate';
import { addBook, connect } from './importing.mjs';
import { addPen, reasonOf } from './requiring.cjs';

const required = createRequire(import.meta.url)('quorate');
for (const name of Object.keys(required)) assert.equal(imported[name], required[name], name);
assert.equal(reasonOf(new imported.QuorateError('OVERLOADED', 'busy')), 'OVERLOADED');

const definition = loadSync('quorate/kv/v1/topology_service.proto', { includeDirs: [process.env.PROTO] });
const { TopologyService } = loadPackageDefinition(definition).quorate.kv.v1;
const stub = new TopologyService(process.env.SEED, credentials.createInsecure());
const { topology } = await promisify(stub.getTopology.bind(stub))({});

const client = connect(process.env.SEED);
console.log(...(await addBook(client)), ...(await addPen(client)), topology.clusterId);
client.close();
stub.close();
