/** Commands on buckets. */
@NullMarked
package dev.quorate.cli.bucket;

import org.jspecify.annotations.NullMarked;
