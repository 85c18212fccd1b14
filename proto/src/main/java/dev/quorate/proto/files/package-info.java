/** How {@code kvctl} and the nodes store the messages of backups and snapshots. It needs protobuf-java-util. */
package dev.quorate.proto.files;
