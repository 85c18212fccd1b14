import { Client, QuorateError, set } from 'quorate';

const client = new Client(process.env.SEED, { timeout: 60_000 });
const cart = await client.bucket('default', set).update('bob', (items = []) => [...items, 'lamp']);
client.close();
const failure = await client
  .bucket('default')
  .get('bob')
  .catch((error) => error);
console.log(...cart, failure instanceof QuorateError, failure.name);
