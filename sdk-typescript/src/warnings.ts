const MAX_WARNINGS = 100;
const warned = new Set<string>();

export function warn(text: string): void {
  process.emitWarning(text, 'QuorateWarning');
}

/** Emits a process warning once. The text is kept for the life of the process, so it must not contain keys or values. */
export function warnOnce(text: string): void {
  if (warned.has(text) || warned.size >= MAX_WARNINGS) return;
  warn(text);
  warned.add(text);
}
