/** Commands that create and show certificates. They work on files, and contact no node. */
@NullMarked
package dev.quorate.cli.cert;

import org.jspecify.annotations.NullMarked;
