/** The background work of change feeds: trims the change log, logs expiries, adds the existing keys to a new feed, and repairs the log after wrong clocks. */
@NullMarked
package dev.quorate.core.changelog;

import org.jspecify.annotations.NullMarked;
