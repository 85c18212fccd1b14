package quorate

// needsProof reports whether the call is a write that must wait for its node once it is sent. On a connection
// that has died unnoticed, its outcome would be unknown. A call must not waste its free move there either.
func (c *call) needsProof() bool {
	return c.movedFree || !c.mayHedge() && !c.mayRepeatWhileOpen()
}

// holds sets a queued attempt aside if it must wait until the node has answered a ping. The caller holds the
// node's lock.
func (c *connection) holds(a *attempt) bool {
	if a.needsProof && !c.isProven() {
		c.node.queue.hold(a, c.pipeline.pulse)
		c.node.client.Counters.WritesHeld.Add(1)
		// The watchdog knows only attempts that were sent, so the call must watch the node itself.
		c.node.raiseAlarm()
		return true
	}
	return false
}

// isProven pings the node if it returns false.
func (c *connection) isProven() bool {
	return c.pipeline.pulse.demandProof(proofLifetime, c.node.client.moment())
}

func (c *connection) ping() {
	select {
	case <-c.pipeline.pulse.ponged:
		// That was the answer to an earlier ping.
	default:
	}
	c.node.mu.Lock()
	c.holdsAtPing = c.node.queue.holds
	c.node.mu.Unlock()
	c.pipeline.ping()
}

// takePong accepts a slow pong too if a write has waited all that time. Otherwise a slow node would get none.
func (c *connection) takePong() {
	c.node.mu.Lock()
	defer c.node.mu.Unlock()
	if oldest := c.node.queue.held.first; oldest != nil {
		if oldest.holdNumber <= c.holdsAtPing {
			c.pipeline.pulse.prove(c.node.client.moment())
		}
		signal(c.sendDue)
	}
}
