/** The wire format of Redis clients, RESP2 and RESP3: the decoder of requests, the replies and their encoder. It knows no command. */
package dev.quorate.redis.protocol;
