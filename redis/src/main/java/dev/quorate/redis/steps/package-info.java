/** Makes units of commands, transactions and scripts for the steps of the module {@code gateway}, and runs scans (docs/internals/redis.md). */
package dev.quorate.redis.steps;
