package quorate

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// Tx holds what one run of the function of [Client.Transact] has read, and what it will write. It is safe for
// concurrent use, but the function must wait for its goroutines before it returns. A read that fails also fails the
// call, even if the function ignores the error, unless a later get has read that key.
type Tx struct {
	client *Client
	ctx    context.Context

	mu      sync.Mutex
	entries map[bucketKey]*txEntry
	// inOrder has the entries in the order of their first use.
	inOrder []*txEntry
	// mistake is the first one of Apply, or of a get that has found no entry. It fails the call, so that the function
	// need not look for it.
	mistake error
	// pending counts the calls that are under way.
	pending int
	ended   bool
}

// Apply notes changes, and checks made by [WhileHeld], for the commit. The actions take no other conditions, since
// the function can read their keys.
//
// A put or a delete replaces the key's earlier change. Increments add up, and all their bounds apply to the sum.
// An increment after a put or a delete, and any other use of the key of a lease, are mistakes. After a mistake,
// [Client.Transact] writes nothing and returns it. Apply panics if the function has already returned.
func (tx *Tx) Apply(actions ...Action) {
	if !tx.begin() {
		panic(usedAfterEnd())
	}
	defer tx.finish()
	for _, action := range actions {
		if err := tx.apply(action); err != nil {
			tx.noteMistake(err)
		}
	}
}

func (tx *Tx) noteMistake(err error) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.mistake = cmp.Or(tx.mistake, err)
}

func (tx *Tx) apply(action Action) error {
	entry, err := tx.entryOf(action.place)
	if err != nil {
		return err
	}
	if mistake := action.mistake(); mistake != nil {
		return unsent(entry.key, mistake)
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return entry.add(action)
}

// get returns the key, and what it holds for the function.
func (tx *Tx) get(p place) (string, *kvpb.GetResponse, error) {
	if !tx.begin() {
		return "", nil, usedAfterEnd()
	}
	defer tx.finish()
	entry, err := tx.entryOf(p)
	if err != nil {
		tx.noteMistake(err)
		return "", nil, err
	}
	tx.mu.Lock()
	known, err := entry.known()
	tx.mu.Unlock()
	if known != nil || err != nil {
		return entry.key, known, err
	}

	b := NewBucket(tx.client, p.bucket, Bytes())
	seen, err := b.Read(tx.ctx, entry.key)
	if err == nil {
		_, err = b.checkType(tx.ctx, seen, txDemand)
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if err != nil {
		entry.failure = err
		return "", nil, err
	}
	// Of concurrent reads of one key, all return the first answer, since the commit can check only one version.
	entry.read = cmp.Or(entry.read, &kvpb.GetResponse{Siblings: seen.siblings})
	return entry.key, proto.CloneOf(entry.read), nil
}

func (tx *Tx) entryOf(p place) (*txEntry, error) {
	if mistake := p.mistake(); mistake != nil {
		return nil, unsent("", mistake)
	}
	key, err := p.key(tx.ctx)
	if err != nil {
		return nil, err
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	entry := tx.entries[bucketKey{p.bucket, key}]
	if entry == nil {
		entry = &txEntry{key: key, place: tx.client.Bucket(p.bucket).Item(key).place}
		tx.entries[bucketKey{p.bucket, key}], tx.inOrder = entry, append(tx.inOrder, entry)
	}
	return entry, nil
}

// begin returns false if the function has returned. Otherwise, finish must follow.
func (tx *Tx) begin() bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if !tx.ended {
		tx.pending++
	}
	return !tx.ended
}

func (tx *Tx) finish() {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.pending--
}

func (tx *Tx) end() {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.ended = true
}

// commit ends the run, and checks its reads and leases.
func (tx *Tx) commit(withChanges bool) error {
	tx.end()
	actions, err := tx.actions(withChanges)
	switch {
	case err != nil:
		return err
	case len(actions) == 0, len(actions) == 1 && actions[0].kind == checkKey && actions[0].lease == nil:
		// A single read is of one moment by itself.
		return nil
	case errors.Is(tx.ctx.Err(), context.DeadlineExceeded):
		late := newError(ReasonDeadline, "the function of the transaction took all the time; nothing was written; allow more time")
		late.cause = tx.ctx.Err()
		return late
	}
	_, err = tx.client.Transaction(actions...).Commit(tx.ctx)
	return err
}

func (tx *Tx) actions(withChanges bool) (actions []Action, err error) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if withChanges && tx.pending > 0 {
		return nil, invalidRequest("", "the function has returned while %d of its calls were under way; "+
			"nothing was written; let it wait for its goroutines", tx.pending)
	}
	level := tx.client.ring.Load().level
	for _, entry := range tx.inOrder {
		if entry.read == nil && entry.failure != nil {
			// A change of the key would be committed without the version that the function has asked for.
			return nil, cmp.Or(tx.mistake, entry.failure)
		}
		if action := entry.action(withChanges, level); action != nil {
			actions = append(actions, *action)
		}
	}
	return actions, tx.mistake
}

func usedAfterEnd() error {
	return invalidRequest("", "the function of this Tx has returned, so the call is no part of its transaction; "+
		"let the function wait for its goroutines, and use only the Tx of the present run")
}
