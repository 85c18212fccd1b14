package clients

import (
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
)

func TestAMutexHasOneHolder(t *testing.T) {
	locks, name := redsync.New(goredis.NewPool(connect(t))), rand.Text()
	first := locks.NewMutex(name, redsync.WithExpiry(time.Hour))
	second := locks.NewMutex(name, redsync.WithExpiry(time.Hour))

	must(t, first.Lock())
	if _, taken := errors.AsType[*redsync.ErrTaken](second.TryLock()); !taken {
		t.Fatal("the second mutex did not find the lock taken")
	}
	if extended, err := first.Extend(); !extended {
		t.Fatal("not extended:", err)
	}
	if released, _ := second.Unlock(); released {
		t.Fatal("the second mutex has released the lock of the first")
	}
	if released, err := first.Unlock(); !released {
		t.Fatal("not released:", err)
	}
	must(t, second.TryLock())
}
