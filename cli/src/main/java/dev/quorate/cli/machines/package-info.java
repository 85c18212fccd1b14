/** Where the autoscaler gets machines: the interface, Kubernetes, and any program. */
@NullMarked
package dev.quorate.cli.machines;

import org.jspecify.annotations.NullMarked;
