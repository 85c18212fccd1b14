/** The streams between nodes, within a cluster and over links to other clusters, with their codecs. */
@NullMarked
package dev.quorate.server.grpc.peer;

import org.jspecify.annotations.NullMarked;
