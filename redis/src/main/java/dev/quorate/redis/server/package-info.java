/** The gateway's sockets, and what belongs to a connection: its password, database and transaction, the order of its commands, and its share of memory. */
package dev.quorate.redis.server;
