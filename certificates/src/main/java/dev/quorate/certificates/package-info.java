/** PEM files, the certificate authority of a cluster, and the certificates that it issues. Uses the JDK alone: a library for this would double the start-up time. */
@NullMarked
package dev.quorate.certificates;

import org.jspecify.annotations.NullMarked;
