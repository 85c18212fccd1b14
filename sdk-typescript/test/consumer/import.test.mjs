import { Client, set } from 'quorate';

test('an update works', async () => {
  const client = new Client(process.env.SEED, { timeout: 60_000 });
  try {
    expect(await client.bucket('default', set).update('alice', () => ['book'])).toStrictEqual(['book']);
  } finally {
    client.close();
  }
}, 120_000);
