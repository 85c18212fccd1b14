import { brand } from './brand.js';

/** The type of {@link DELETE}. Its private member keeps other objects from having this type. */
export class Deletion {
  declare private readonly nominal: never;
}
brand(Deletion, 'Deletion');

/**
 * The function of an update returns this to delete the key. Returning undefined is an error, because it usually means
 * a forgotten `return`.
 *
 * @example
 * await notes.update('todo', (text) => text || DELETE);
 */
export const DELETE = new Deletion();
