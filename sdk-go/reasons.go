package quorate

// These are the values of [Error.Reason] that nodes send. The page docs/reference/errors.md explains each one.
// A newer node may send others.
const (
	ReasonBucketNotFound         = "BUCKET_NOT_FOUND"
	ReasonChangesOff             = "CHANGES_OFF"
	ReasonClusterMismatch        = "CLUSTER_MISMATCH"
	ReasonContextInvalid         = "CONTEXT_INVALID"
	ReasonContextRequired        = "CONTEXT_REQUIRED"
	ReasonCursorExpired          = "CURSOR_EXPIRED"
	ReasonDeadline               = "DEADLINE"
	ReasonIndexNotFound          = "INDEX_NOT_FOUND"
	ReasonIndexNotReady          = "INDEX_NOT_READY"
	ReasonInternal               = "INTERNAL"
	ReasonKeyEmpty               = "KEY_EMPTY"
	ReasonKeyTooLarge            = "KEY_TOO_LARGE"
	ReasonNodeDraining           = "NODE_DRAINING"
	ReasonNodeNotFound           = "NODE_NOT_FOUND"
	ReasonNodeStarting           = "NODE_STARTING"
	ReasonNotBuilt               = "NOT_BUILT"
	ReasonNotEnoughReplicasAlive = "NOT_ENOUGH_REPLICAS_ALIVE"
	ReasonOutcomeUnknown         = "OUTCOME_UNKNOWN"
	ReasonOverloaded             = "OVERLOADED"
	ReasonPreconditionFailed     = "PRECONDITION_FAILED"
	ReasonQuorumInvalid          = "QUORUM_INVALID"
	ReasonQuorumNotMet           = "QUORUM_NOT_MET"
	ReasonRecordCorrupt          = "RECORD_CORRUPT"
	ReasonRequestInvalid         = "REQUEST_INVALID"
	ReasonRightMissing           = "RIGHT_MISSING"
	ReasonStorageFull            = "STORAGE_FULL"
	ReasonTokenUnknown           = "TOKEN_UNKNOWN"
	ReasonTooManySiblings        = "TOO_MANY_SIBLINGS"
	ReasonValueTooLarge          = "VALUE_TOO_LARGE"
	ReasonWrongBucketType        = "WRONG_BUCKET_TYPE"
)

// These values of [Error.Reason] arise only in the client.
const (
	ReasonClientClosed   = "CLIENT_CLOSED"
	ReasonCodecFailed    = "CODEC_FAILED"
	ReasonConflict       = "CONFLICT"
	ReasonConnectFailed  = "CONNECT_FAILED"
	ReasonConnectionLost = "CONNECTION_LOST"
	ReasonInterrupted    = "INTERRUPTED"
	ReasonUnknown        = "UNKNOWN"
)

// retryable reports whether a request that failed for this reason may succeed later.
func retryable(reason string) bool {
	switch reason {
	case ReasonConnectFailed, ReasonConnectionLost, ReasonDeadline, ReasonNodeDraining,
		ReasonNodeStarting, ReasonNotEnoughReplicasAlive, ReasonOverloaded, ReasonQuorumNotMet,
		ReasonRecordCorrupt:
		return true
	}
	return false
}

// nothingWritten reports whether a node that gives this reason guarantees that it has written
// nothing. An unknown reason guarantees nothing.
func nothingWritten(reason string) bool {
	switch reason {
	case ReasonBucketNotFound, ReasonClusterMismatch, ReasonContextInvalid, ReasonContextRequired,
		ReasonKeyEmpty, ReasonKeyTooLarge, ReasonNodeDraining, ReasonNodeNotFound,
		ReasonNodeStarting, ReasonNotBuilt, ReasonNotEnoughReplicasAlive, ReasonOverloaded,
		ReasonPreconditionFailed, ReasonQuorumInvalid, ReasonRecordCorrupt, ReasonRequestInvalid,
		ReasonRightMissing, ReasonStorageFull, ReasonTokenUnknown, ReasonTooManySiblings,
		ReasonValueTooLarge, ReasonWrongBucketType, ReasonCursorExpired, ReasonChangesOff,
		ReasonIndexNotFound, ReasonIndexNotReady:
		return true
	}
	return false
}
