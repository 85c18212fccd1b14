/** What the commands that run a gateway share: options, checks at the start, the client of the cluster, secrets that are read again, the log and the stop. */
package dev.quorate.cli.gateway;
