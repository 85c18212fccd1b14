package quorate

import "slices"

// needsProof reports whether the call is a write that must wait for its node once it is sent. On a connection
// that has died unnoticed, its outcome would be unknown. A call must not waste its free move there either.
func (c *call) needsProof() bool {
	return c.movedFree || !c.mayHedge() && !c.mayRepeatWhileOpen()
}

// admit gives an attempt to the pipeline, or holds it until the node has answered a ping.
func (c *connection) admit(a *attempt) {
	if a.needsProof && !c.isProven() {
		c.hold(a)
		return
	}
	c.releaseHeld()
	c.pipeline.add(a)
}

// isProven pings the node if it returns false.
func (c *connection) isProven() bool {
	return c.pipeline.pulse.demandProof(proofLifetime, c.node.client.moment())
}

func (c *connection) hold(a *attempt) {
	if len(c.held) == maxQueued {
		c.held = slices.DeleteFunc(c.held, (*attempt).isWithdrawn)
	}
	if len(c.held) == maxQueued {
		c.node.rejectSurplus(a)
		return
	}
	a.stream.Store(c.pipeline.pulse)
	c.held = append(c.held, a)
	c.node.client.Counters.WritesHeld.Add(1)
	// The watchdog knows only attempts that were sent, so the call must watch the node itself.
	c.node.raiseAlarm()
}

// awaitedPong returns nil while nothing is held, so that a select passes over it.
func (c *connection) awaitedPong() <-chan struct{} {
	if len(c.held) == 0 {
		return nil
	}
	return c.pipeline.pulse.ponged
}

func (c *connection) ping() {
	select {
	case <-c.pipeline.pulse.ponged:
		// That was the answer to an earlier ping.
	default:
	}
	c.pingedFor = slices.Clone(c.held)
	c.pipeline.ping()
}

// takePong accepts a slow pong too if a write has waited all that time. Otherwise a slow node would get none.
func (c *connection) takePong() {
	if slices.ContainsFunc(c.pingedFor, (*attempt).isUnsent) {
		c.pipeline.pulse.prove(c.node.client.moment())
	}
	c.releaseHeld()
}

// releaseHeld checks the stream for each write, since sending may block.
func (c *connection) releaseHeld() {
	for len(c.held) > 0 && c.isProven() {
		c.pipeline.add(c.held[0])
		c.held[0], c.pingedFor = nil, nil
		c.held = c.held[1:]
	}
}

// requeueHeld leaves the held writes to the node's next connection.
func (c *connection) requeueHeld() {
	for _, a := range c.held {
		if a.isUnsent() {
			a.stream.Store(nil)
			c.node.send(a)
		}
	}
	c.held = nil
}
