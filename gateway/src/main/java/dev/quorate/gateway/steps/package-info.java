/**
 * Runs requests against the cluster (docs/internals/gateways.md). A unit is a request as a function of some keys. Units wait in a queue for each key, and a
 * step reads the keys, applies the units in order, and writes the result on the condition that no key has changed.
 */
package dev.quorate.gateway.steps;
