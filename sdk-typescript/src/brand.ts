/**
 * Makes `instanceof` accept the instances of every copy of this package. A process has several copies when two
 * dependencies need different versions, or when a test runner resets its modules.
 */
export function brand(type: { readonly prototype: object }, name: string): void {
  const mark = Symbol.for(`quorate.${name}`);
  Object.defineProperty(type.prototype, mark, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, candidate: unknown): boolean {
      // A program's subclass inherits this method, but must match only its own instances.
      if (this !== type) return Function.prototype[Symbol.hasInstance].call(this, candidate);
      return typeof candidate === 'object' && candidate !== null && mark in candidate;
    },
  });
}
