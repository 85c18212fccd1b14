/** The services that operators call, with their codecs. */
@NullMarked
package dev.quorate.server.grpc.admin;

import org.jspecify.annotations.NullMarked;
