/** Lua scripts on one key: the commands that load and run them, their worker threads, and the interpreter. */
package dev.quorate.redis.scripts;
