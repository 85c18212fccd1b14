import { type Bucket, Client, set, type Versioned } from 'quorate';

export const connect = (seed: string): Client => new Client(seed, { timeout: 60_000 });

export function addBook(client: Client): Promise<string[]> {
  return client.bucket('default', set).update('alice', (cart = []) => [...cart, 'book']);
}

// Programs repeat the SDK's signatures in their wrappers and fakes, so even a wider key or a richer result breaks them.
export const save = (notes: Bucket<string>): Promise<void> => notes.put('todo', 'shop');
export const drop = (notes: Bucket<string>): Promise<void> => notes.delete('todo');
export const load = (notes: Bucket<string>): Promise<Map<string, string>> => notes.getMany(['todo']);
export const fake: Pick<Bucket<string>, 'get' | 'scan'> = {
  get: async (key) => key.toUpperCase(),
  async *scan(prefix = '') {
    yield { key: prefix.toUpperCase(), value: 'shop' } as Versioned<string>;
  },
};
