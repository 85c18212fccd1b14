/** What the gateways for Redis and DynamoDB share. */
package dev.quorate.gateway;
