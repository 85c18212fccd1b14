/** The packages and the Kubernetes manifests. */
@NullMarked
package dev.quorate.integration.install;

import org.jspecify.annotations.NullMarked;
