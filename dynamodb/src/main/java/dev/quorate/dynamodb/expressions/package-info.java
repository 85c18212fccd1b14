/**
 * Conditions, filters, updates, key conditions and projections, as pure functions of an item. {@link dev.quorate.dynamodb.expressions.Expressions} reads them from
 * a request, where they are either expressions or legacy parameters. It has no I/O and no clock.
 */
package dev.quorate.dynamodb.expressions;
