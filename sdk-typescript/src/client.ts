import { Bucket } from './bucket.js';
import { type Codec, type Merged, text } from './codecs.js';
import type { Counters } from './counters.js';
import { Session } from './session.js';
import { checkedSettings, type Settings } from './settings.js';
import {
  type ItemPair,
  type ItemValues,
  transact,
  transactGet,
  type TransactGetOptions,
  Transaction,
  type TransactOptions,
} from './transaction.js';
import type { Tx } from './tx.js';

/**
 * The connection to a cluster. Make one for the whole program. It connects at its first call, learns all nodes from
 * the seeds, and keeps one stream to each node that it uses.
 *
 * @example
 * const client = new Client(['n1:7400', 'n2:7400'], { ca: 'ca.crt', token });
 */
export class Client {
  /** How often the client has retried, and how often it has reached each of its bounds. */
  readonly counters: Readonly<Counters>;
  private readonly session: Session;

  /** @param seeds The addresses of some nodes, as a list or separated by commas. */
  constructor(seeds: string | readonly string[], settings: Settings = {}) {
    const addresses = [seeds]
      .flat()
      .join()
      .match(/[^\s,]+/g);
    this.session = new Session(addresses ?? [], checkedSettings(settings));
    this.counters = this.session.counters;
  }

  /**
   * Returns the bucket "default", or one that `kvctl bucket create` has made. This sends no request.
   *
   * @param codec The format of the values, or of the items of sets. The default is `text`.
   * @example
   * const carts = client.bucket('carts');
   */
  bucket(name: string): Bucket<string>;
  bucket<T>(name: string, codec: Codec<T> | Merged<T>): Bucket<T>;
  bucket<T>(name: string, codec?: Codec<T> | Merged<T>): Bucket<T> | Bucket<string> {
    if (typeof name !== 'string') {
      throw new TypeError(`the name of a bucket must be a string, such as "default", not ${String(name)}`);
    }
    name ||= 'default';
    return codec ? new Bucket(this.session, name, codec) : new Bucket(this.session, name, text);
  }

  /**
   * Runs the function as one transaction on keys of linearizable buckets, and returns its result. Its changes take effect
   * at one moment, and only if all keys that it has read are unchanged. If one has changed, the function runs again, so
   * it must have no other effects. A run that is then repeated may have seen its keys at different moments.
   *
   * If the function throws, nothing is written, and the exception passes only if the reads were of one moment. If other
   * writers leave no time for another run, the call rejects with OVERLOADED. Any other failure of the commit ends the
   * call, also one with `outcomeUnknown`.
   *
   * @example
   * await client.transact(async (tx) => {
   *   if ((await tx.get(orders, id)) !== undefined) return;
   *   tx.put(orders, id, cart);
   *   tx.increment(stock, sku, -2, { atLeast: 0 });
   * });
   */
  transact<R>(work: (tx: Tx) => R | PromiseLike<R>, options: TransactOptions = {}): Promise<R> {
    return transact(this.session, work, options);
  }

  /**
   * Begins a list of actions on keys of linearizable buckets, which its `commit` applies all at one moment, or not at all.
   *
   * @example
   * await client.transaction().put(users, '17', 'Ann').put(emails, 'ann@example.com', '17', { ifAbsent: true }).commit();
   */
  transaction(): Transaction {
    return new Transaction(this.session);
  }

  /**
   * Reads up to 1,024 keys of linearizable buckets as of one moment. It locks them only if it meets a writer.
   *
   * @param items Each is a bucket and a key, or a partition and a sort key.
   * @example
   * const [ann, bob] = await client.transactGet([[accounts, 'ann'], [accounts, 'bob']]);
   */
  transactGet<const I extends readonly ItemPair[]>(items: I, options: TransactGetOptions = {}): Promise<ItemValues<I>> {
    return transactGet(this.session, items, options) as Promise<ItemValues<I>>;
  }

  /**
   * Uses this token for later calls, without disturbing those under way. If a connected node does not know the token
   * yet, the client warns, keeps the earlier token for that connection, and offers the new one again later.
   */
  rotateToken(token: string): void {
    this.session.rotateToken(token);
  }

  /** Ends all calls with the reason CLIENT_CLOSED, and closes the connections, which keep the process alive. */
  close(): void {
    this.session.close();
  }
}
