/**
 * What the commands mean. Each is a function of one key's {@link dev.quorate.redis.commands.KeyState}, which includes the time, so this package has no I/O
 * and no clock. {@link dev.quorate.redis.commands.Command} lists them.
 */
package dev.quorate.redis.commands;
