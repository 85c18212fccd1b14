/** Clusters for tests: their configuration, their nodes, and the links between them. */
@NullMarked
package dev.quorate.integration.cluster;

import org.jspecify.annotations.NullMarked;
