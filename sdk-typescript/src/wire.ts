// Protobuf messages, with the field numbers of proto/src/main/proto/quorate/kv/v1. Generated classes would need another package.

export const EMPTY = Buffer.alloc(0);

/** A message that is being written. */
export class Writer {
  private buffer = Buffer.allocUnsafe(64);
  size = 0;

  number(field: number, value: number): this {
    return value ? this.varint(field << 3).varint(value) : this;
  }

  data(field: number, value: Uint8Array | Writer | string): this {
    const bytes = typeof value === 'string' ? Buffer.from(value) : value instanceof Writer ? value.bytes() : value;
    return this.varint((field << 3) | 2).varint(bytes.length).append(bytes);
  }

  duration(field: number, millis: number): this {
    return this.data(field, new Writer().number(1, Math.floor(millis / 1000)).number(2, Math.floor((millis % 1000) * 1e6)));
  }

  append(bytes: Uint8Array): this {
    this.reserve(bytes.length).set(bytes, this.size);
    this.size += bytes.length;
    return this;
  }

  bytes(): Buffer {
    return this.buffer.subarray(0, this.size);
  }

  private varint(value: number): this {
    const buffer = this.reserve(10);
    for (; value >= 0x80; value = Math.floor(value / 0x80)) buffer[this.size++] = (value % 0x80) | 0x80;
    buffer[this.size++] = value;
    return this;
  }

  private reserve(bytes: number): Buffer {
    if (this.size + bytes > this.buffer.length) this.buffer = Buffer.concat([this.buffer], 2 * this.size + bytes + 64);
    return this.buffer;
  }
}

/** The fields of a message, by their numbers. Throws a RangeError if it is malformed. */
export class Fields {
  /** Three numbers for each field: its own, then the start and the end of its data, or -1 and its value. */
  private readonly found: number[] = [];
  private at: number;

  constructor(private readonly buffer: Buffer, start = 0, end = buffer.length) {
    for (this.at = start; this.at < end; ) {
      const tag = this.varint(), type = tag & 7;
      const value = type === 1 || type === 5 ? 9 - type : this.varint(); // a fixed number has 8 or 4 bytes
      if (type === 0) this.found.push(tag >> 3, -1, value);
      else this.found.push(tag >> 3, this.at, (this.at += value));
    }
    if (this.at > end) throw new RangeError('the message is cut off');
  }

  has(field: number): boolean {
    return this.find(field) >= 0;
  }

  number(field: number): number {
    return this.has(field) ? this.found[this.find(field) + 2]! : 0;
  }

  data(field: number): Buffer {
    const place = this.find(field);
    return place < 0 ? EMPTY : this.buffer.subarray(this.found[place + 1], this.found[place + 2]);
  }

  text(field: number): string {
    return this.data(field).toString();
  }

  message(field: number, place = this.find(field)): Fields {
    return place < 0 ? new Fields(EMPTY) : new Fields(this.buffer, this.found[place + 1], this.found[place + 2]);
  }

  messages(field: number): Fields[] {
    const all = [];
    for (let place = 0; place < this.found.length; place += 3) if (this.found[place] === field) all.push(this.message(field, place));
    return all;
  }

  packed(field: number): number[] {
    const all = [], place = this.find(field);
    for (this.at = this.found[place + 1]!; place >= 0 && this.at < this.found[place + 2]!; ) all.push(this.varint());
    return all;
  }

  private find(field: number): number {
    let place = this.found.length - 3;
    while (place >= 0 && this.found[place] !== field) place -= 3;
    return place;
  }

  private varint(): number {
    for (let value = 0, factor = 1; ; factor *= 0x80) {
      const byte = this.buffer.readUInt8(this.at++);
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }
}
