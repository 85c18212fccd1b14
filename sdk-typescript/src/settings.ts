import { checkNames, MAX_TIMEOUT_MILLIS, millis, resembles, type Vocabulary } from './arguments.js';

/** The settings of a client. A misspelt name is a TypeError, and any other unknown name causes a warning. */
export interface Settings {
  /** The path of a file with the output of `kvctl cert show`. It turns TLS on. */
  ca?: string;
  /** A token from `kvctl user add`. It needs `ca`, except on loopback. */
  token?: string;
  /** The milliseconds that a call may take, including its retries. The default is 5000. */
  timeout?: number;
  /** The datacenter whose nodes the client prefers. */
  datacenter?: string;
  /** The client's name in counters, which no other running client may have. The default is random. */
  writer?: string;
}

const SPELL_CHECKED = ['ca', 'token', 'timeout', 'datacenter', 'writer'];
const SETTINGS: Vocabulary = {
  noun: 'setting',
  names: SPELL_CHECKED,
  isMistake: (name) => SPELL_CHECKED.some((known) => resembles(name, known)),
};

/** Returns a checked copy. An empty name, as from an empty environment variable, counts as not set. */
export function checkedSettings(given: Settings): Settings {
  checkNames(given, SETTINGS);
  return {
    ca: given.ca,
    token: given.token,
    timeout: millis('timeout', given.timeout, MAX_TIMEOUT_MILLIS),
    datacenter: given.datacenter || undefined,
    writer: given.writer || undefined,
  };
}
