/** Lua scripts on one key: the commands that load and run them, their worker threads, and the interpreter (docs/internals/redis-scripts.md). */
package dev.quorate.redis.scripts;
