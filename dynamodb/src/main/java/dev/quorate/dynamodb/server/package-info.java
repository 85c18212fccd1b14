/** HTTP, signatures and the limits of memory, and the wiring of a whole gateway. It hands each request's body to the package {@code calls}. */
package dev.quorate.dynamodb.server;
