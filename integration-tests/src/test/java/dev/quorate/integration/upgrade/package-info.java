/** The data, nodes and SDKs of former releases. */
@NullMarked
package dev.quorate.integration.upgrade;

import org.jspecify.annotations.NullMarked;
