package main

import (
	"slices"
	"testing"
	"time"
)

func TestKeysAreReusedOnlyOnDemandAndOnlyThoseThatHaveRested(t *testing.T) {
	load := workload{prefix: "new"}
	for minute, name := range []string{"oldest", "old", "recent"} {
		load.resting = append(load.resting, &history{name: name, lastUse: time.Unix(60*int64(minute), 0)})
	}
	names := []string{load.nextKey().name}
	load.reuseKeysLeftBefore(time.Unix(90, 0))
	for load.keysToReuse() > 0 {
		names = append(names, load.nextKey().name)
	}
	names = append(names, load.nextKey().name)
	if want := []string{"new0", "oldest", "old", "new1"}; !slices.Equal(names, want) {
		t.Errorf("got %v, want %v", names, want)
	}
}
