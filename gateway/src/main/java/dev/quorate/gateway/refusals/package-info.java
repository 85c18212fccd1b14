/** The errors that are the gateway's or the cluster's own, and the cluster's limits. Each gateway maps the kinds of refusals to the errors of its protocol. */
package dev.quorate.gateway.refusals;
