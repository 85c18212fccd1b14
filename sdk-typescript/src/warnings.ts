const MAX_WARNINGS = 100;
const warned = new Set<string>();

/** Emits a process warning once. The text is kept for the life of the process, so it must not contain keys or values. */
export function warnOnce(text: string): void {
  if (warned.has(text) || warned.size >= MAX_WARNINGS) return;
  process.emitWarning(text, 'QuorateWarning');
  warned.add(text);
}
