/** The gateway for DynamoDB clients. */
package dev.quorate.dynamodb;
