/** What the tests of both gateways share: their processes, their metrics, and the scripts that run outside libraries. */
package dev.quorate.integration.gateway;
