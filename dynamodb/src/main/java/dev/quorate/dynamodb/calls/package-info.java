/**
 * The calls of DynamoDB's API (docs/internals/dynamodb.md). {@code Calls} finds the class of an operation, which first turns the whole request into a value, and
 * then runs it through its {@code Exchange}: as units of the gateway's steps, or as the pages of a cursor. All of it is confined to the loop.
 */
package dev.quorate.dynamodb.calls;
