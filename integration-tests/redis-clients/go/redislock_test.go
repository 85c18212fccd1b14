package clients

import (
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/bsm/redislock"
)

func TestALockHasOneHolderWhoCanObtainItAgain(t *testing.T) {
	ctx, locks, name := t.Context(), redislock.New(connect(t)), rand.Text()
	first, err := locks.Obtain(ctx, name, time.Hour, &redislock.Options{Metadata: "first"})
	must(t, err)
	if _, err := locks.Obtain(ctx, name, time.Hour, nil); !errors.Is(err, redislock.ErrNotObtained) {
		t.Fatal("the second caller did not find the lock taken:", err)
	}

	again, err := locks.Obtain(ctx, name, time.Hour, &redislock.Options{Token: first.Token(), Metadata: "again"})
	must(t, err)
	must(t, again.Refresh(ctx, 3*time.Hour, nil))
	if left, err := again.TTL(ctx); left < 2*time.Hour {
		t.Fatal("not refreshed:", left, err)
	}
	must(t, again.Release(ctx))
	_, err = locks.Obtain(ctx, name, time.Hour, nil)
	must(t, err)
}

func TestALockOnSeveralKeysTakesAllOrNone(t *testing.T) {
	ctx, locks := t.Context(), redislock.New(connect(t))
	first, second, third := rand.Text(), rand.Text(), rand.Text()
	held, err := locks.ObtainMulti(ctx, []string{first, second}, time.Hour, nil)
	must(t, err)
	if _, err := locks.ObtainMulti(ctx, []string{third, second}, time.Hour, nil); !errors.Is(err, redislock.ErrNotObtained) {
		t.Fatal("the second caller did not find one of its keys taken:", err)
	}

	must(t, held.Release(ctx))
	_, err = locks.ObtainMulti(ctx, []string{third, second}, time.Hour, nil)
	must(t, err)
}
