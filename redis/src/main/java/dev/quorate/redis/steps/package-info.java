/**
 * Runs commands against the cluster (docs/internals/redis.md). A unit is a command, transaction or script on one key. Units wait in a queue for each key, and
 * a step reads the key, applies them in order, and writes the result by compare-and-set.
 */
package dev.quorate.redis.steps;
