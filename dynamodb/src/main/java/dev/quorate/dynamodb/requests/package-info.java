/** The errors of DynamoDB's API, and the reader of a request's parameters, which refuses each parameter that no code has read. It knows no call. */
package dev.quorate.dynamodb.requests;
