package quorate

import "time"

// moment is a time on two clocks. The monotonic one stands still while the machine is suspended, and the
// wall clock can be set back, so an age goes by the one that has advanced more.
type moment struct {
	monotonic time.Duration
	wall      time.Time
}

func (c *Client) moment() moment {
	return c.momentOf(time.Now())
}

func (c *Client) momentOf(t time.Time) moment {
	return moment{t.Sub(c.created), t.Round(0)}
}

func (m moment) since(earlier moment) time.Duration {
	return max(m.monotonic-earlier.monotonic, m.wall.Sub(earlier.wall))
}
