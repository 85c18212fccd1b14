package quorate

import (
	"testing"
	"time"
)

func TestATestCanMakeResults(t *testing.T) {
	end := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	one := NewVersioned("alice", State[int]{Siblings: []int{17}, Version: 7, ExpiresAt: end})
	value, err := one.Value()
	noError(t, err)
	at, _ := one.ExpiresAt()
	expectEqual(t, []any{one.Key, value, one.Version(), at}, []any{"alice", 17, uint64(7), end})
	expectEqual(t, NewVersioned("bob", State[int]{}).Found(), false)

	several := NewVersioned("key", State[int]{Siblings: []int{3, 1, 2}})
	siblings, err := several.Siblings()
	noError(t, err)
	expectEqual(t, siblings, []int{3, 1, 2})
	_, err = several.Value()
	expectRefusal(t, err, ReasonConflict)
}
