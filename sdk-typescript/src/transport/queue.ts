/** Only a queue changes these fields. An item is in at most one queue at a time. */
export interface Queued<T extends Queued<T>> {
  queue: Queue<T> | undefined;
  older: T | undefined;
  newer: T | undefined;
}

/** A doubly linked list, so that each of tens of thousands of waiting calls can leave from any place in constant time. */
export class Queue<T extends Queued<T>> {
  length = 0;
  oldest: T | undefined;
  newest: T | undefined;

  push(item: T): void {
    item.queue = this;
    item.older = this.newest;
    if (this.newest) this.newest.newer = item;
    else this.oldest = item;
    this.newest = item;
    this.length++;
  }

  remove(item: T): void {
    const { older, newer } = item;
    if (older) older.newer = newer;
    else this.oldest = newer;
    if (newer) newer.older = older;
    else this.newest = older;
    item.queue = item.older = item.newer = undefined;
    this.length--;
  }

  /** Returns a copy, oldest first. */
  toArray(): T[] {
    const items: T[] = [];
    for (let item = this.oldest; item; item = item.newer) items.push(item);
    return items;
  }
}
