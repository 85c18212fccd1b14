import { type Client, QuorateError, set } from 'quorate';

export function addPen(client: Client): Promise<string[]> {
  return client.bucket('default', set).update('bob', (cart = []) => [...cart, 'pen']);
}

export const reasonOf = (error: unknown): string => (error instanceof QuorateError ? error.reason : 'other');
