/** Reads and conditional writes of linearizable keys, one at a time or several at one moment. */
package dev.quorate.gateway.store;
