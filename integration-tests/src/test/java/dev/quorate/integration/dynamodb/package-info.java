/** The gateway for DynamoDB clients as a process, on real nodes: outside libraries, faults, and its limits. */
package dev.quorate.integration.dynamodb;
