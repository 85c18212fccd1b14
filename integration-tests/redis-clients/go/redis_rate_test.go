package clients

import (
	"crypto/rand"
	"testing"
	"time"

	"github.com/go-redis/redis_rate/v10"
)

func TestTheFourthCallIsRefused(t *testing.T) {
	limiter, key := redis_rate.NewLimiter(connect(t)), rand.Text()
	limit := redis_rate.Limit{Rate: 3, Burst: 3, Period: 3 * time.Hour}
	for call := range 3 {
		result, err := limiter.Allow(t.Context(), key, limit)
		must(t, err)
		if result.Allowed != 1 || result.Remaining != 2-call {
			t.Fatalf("call %d gave %+v", call, result)
		}
	}
	result, err := limiter.Allow(t.Context(), key, limit)
	must(t, err)
	if result.Allowed != 0 || result.RetryAfter < 50*time.Minute || result.RetryAfter > time.Hour+time.Second {
		t.Fatalf("the fourth call gave %+v", result)
	}
	must(t, limiter.Reset(t.Context(), key))
	if result, err = limiter.Allow(t.Context(), key, limit); err != nil || result.Allowed != 1 {
		t.Fatalf("after the reset: %+v, %v", result, err)
	}
}
