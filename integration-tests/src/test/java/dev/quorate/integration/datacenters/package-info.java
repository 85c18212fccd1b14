/** Clusters that span datacenters, and links between clusters. */
@NullMarked
package dev.quorate.integration.datacenters;

import org.jspecify.annotations.NullMarked;
