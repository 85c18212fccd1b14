/** {@code kvctl redis}, which checks the cluster and the options, and then runs the gateway of the module {@code redis}. */
package dev.quorate.cli.redis;
