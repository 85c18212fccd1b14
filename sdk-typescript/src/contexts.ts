import type { Counters } from './counters.js';
import { keyId, type Scope } from './scope.js';

const MAX_CONTEXTS = 65_536;

/** Remembers the context of the client's last write of each key. When it is full, it drops the older half. */
export class ContextCache {
  private recent = new Map<string, Uint8Array>();
  private older = new Map<string, Uint8Array>();

  constructor(private readonly counters: Counters) {}

  get(scope: Scope): Uint8Array | undefined {
    const id = keyId(scope);
    return this.recent.get(id) ?? this.older.get(id);
  }

  set(scope: Scope, context: Uint8Array): void {
    // The context is a view of a whole batch of answers, which only a copy lets go of.
    this.recent.set(keyId(scope), new Uint8Array(context));
    if (this.recent.size < MAX_CONTEXTS / 2) return;
    this.counters.contextsForgotten += this.older.size;
    this.older = this.recent;
    this.recent = new Map();
  }
}
