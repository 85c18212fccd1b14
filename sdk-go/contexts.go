package quorate

import "sync"

const maxContexts = 65536

// contextCache remembers the context of the client's last write of each key. It keeps two
// generations, and drops the older one when the recent one holds half of maxContexts.
type contextCache struct {
	mu            sync.Mutex
	recent, older map[bucketKey][]byte
}

func (c *contextCache) get(key bucketKey) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	if context, ok := c.recent[key]; ok {
		return context
	}
	return c.older[key]
}

// put stores a context, and returns how many others it has dropped.
func (c *contextCache) put(key bucketKey, context []byte) (forgotten int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.recent == nil {
		c.recent = map[bucketKey][]byte{}
	}
	c.recent[key] = context
	if len(c.recent) == maxContexts/2 {
		forgotten = len(c.older)
		c.older, c.recent = c.recent, nil
	}
	return forgotten
}
