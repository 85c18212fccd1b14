const { runInNewContext } = require('node:vm');
const { bytes, Client, json, ManyKeysError, map, QuorateError } = require('quorate');

jest.setTimeout(120_000);
const client = new Client(process.env.SEED, { timeout: 60_000 });
afterAll(() => client.close());

test('keys, values and options may come from another realm', async () => {
  const foreign = runInNewContext('({ data: Uint8Array.of(1), entries: new Map([["a", "b"]]), options: { w: 1 } })');
  const blobs = client.bucket('default', bytes);
  const { context } = await blobs.putWithResult(foreign.data, foreign.data, foreign.options);
  await blobs.delete(foreign.data, { context });
  expect(await client.bucket('default', map).update('key', () => foreign.entries)).toStrictEqual({ a: 'b' });
});

test('errors belong to their classes and to no others', async () => {
  const error = await client
    .bucket('default', json())
    .putMany([['key', NaN]])
    .catch((error) => error);
  expect(error).toBeInstanceOf(Error);
  expect(error).toBeInstanceOf(ManyKeysError);
  expect(error).not.toBeInstanceOf(QuorateError);
  expect(error.errors[0]).toBeInstanceOf(QuorateError);
  expect(error.errors[0]).not.toBeInstanceOf(class extends QuorateError {});
});

test('a second copy of the package shares errors, DELETE and counters with the first', async () => {
  jest.resetModules();
  const second = require('quorate');
  expect(second.QuorateError).not.toBe(QuorateError);

  const notes = client.bucket('default', json());
  await expect(notes.put('key', NaN)).rejects.toBeInstanceOf(second.QuorateError);
  await expect(notes.putMany([['key', NaN]])).rejects.toBeInstanceOf(second.ManyKeysError);
  await expect(notes.update('key', () => second.DELETE)).resolves.toBeUndefined();
  await expect(client.bucket('default', second.counter).get('key', { r: 1 })).rejects.toThrow('strict majorities');
});
