/**
 * Reads and writes protobuf's encoding without generated objects, for the messages that every get and put pays for. Builders, messages and their
 * copies of bytes would be a quarter of all that a node allocates. The numbers of fields come from the generated classes, which the tests also use to
 * check every such message.
 */
@NullMarked
package dev.quorate.server.grpc.wire;

import org.jspecify.annotations.NullMarked;
