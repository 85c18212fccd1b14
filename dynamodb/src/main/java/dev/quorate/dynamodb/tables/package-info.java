/**
 * The definitions of tables: their stored form, the calls that change them as functions from one definition to the next, their descriptions, and the buckets and
 * native indexes that stand for them.
 */
package dev.quorate.dynamodb.tables;
