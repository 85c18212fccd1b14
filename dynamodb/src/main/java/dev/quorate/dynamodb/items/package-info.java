/** Attribute values and items with their JSON and sizes, the stored form of keys, expiry and consumed capacity. It has no I/O and no clock. */
package dev.quorate.dynamodb.items;
