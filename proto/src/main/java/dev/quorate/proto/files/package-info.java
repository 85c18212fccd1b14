/** How {@code kvctl} and the nodes store the messages of backups and snapshots. It needs protobuf-java-util and quorate-files. */
package dev.quorate.proto.files;
