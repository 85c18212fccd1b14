/**
 * Reads the indexed fields of JSON values, for the server and the simulation alike. {@link JsonText} turns a value into the text that Jackson parses,
 * {@link PathTree} finds the fields in it, and {@link OrderedEncoding} gives them bytes that sort. All rules here are part of the storage format, and
 * docs/internals/index-fields.md states them.
 */
package dev.quorate.fields;
