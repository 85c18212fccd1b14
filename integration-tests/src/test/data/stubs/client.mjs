// StubClient fills in the manual's lines, and describes the input and output.
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import loader from '@grpc/proto-loader';

const proto = loader.loadSync('quorate/kv/v1/kv_service.proto', { includeDirs: [process.env.PROTO], defaults: true });
const { KvService } = grpc.loadPackageDefinition(proto).quorate.kv.v1;
// CONNECT
for await (const line of createInterface({ input: process.stdin })) {
  const [key, value] = line.split(' ').map((word) => Buffer.from(word));
  try {
    const answer = await promisify(value ? store.put : store.get).call(store, { key, value }, { deadline: Date.now() + 5000 });
    console.log('ok', value ? answer.report.coordinator : answer.siblings.map((sibling) => sibling.value).join(' '));
  } catch (error) {
    console.log(JSON.stringify(error.message));
  }
}
store.close();
