package quorate

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// These are the values of [FailedAction.Condition].
const (
	ConditionIfAbsent  = "if_absent"
	ConditionIfVersion = "if_version"
	ConditionIfPresent = "if_present"
	ConditionIfValue   = "if_value"
	ConditionAtLeast   = "at_least"
	ConditionAtMost    = "at_most"
)

// FailedAction is an action of a transaction whose condition did not hold.
type FailedAction struct {
	// Index counts the actions from 0. In [Client.Transact], it counts the keys in the order of their first use.
	Index       int
	Bucket, Key string
	// Condition is the one that has failed, such as [ConditionAtLeast].
	Condition string
}

// transactionPart is an action or an item of a request.
type transactionPart interface {
	GetBucket() string
	GetKey() []byte
}

// nameActions adds the keys to the error of a transaction, since a node names actions only by their indexes.
func (e *Error) nameActions(request proto.Message) {
	described, _ := actionAt(request, e.Details["action"])
	e.Key = described.Key
	if !e.hasReason(ReasonPreconditionFailed) {
		return
	}
	// A node of version 1.4.0 names only one action.
	for group := range strings.FieldsSeq(cmp.Or(e.Details["failed"], e.Details["condition"]+":"+e.Details["action"])) {
		condition, indexes, _ := strings.Cut(group, ":")
		for index := range strings.SplitSeq(indexes, ",") {
			if failed, ok := actionAt(request, index); ok {
				failed.Condition = condition
				e.Failed = append(e.Failed, failed)
			}
		}
	}
	slices.SortFunc(e.Failed, func(a, b FailedAction) int { return cmp.Compare(a.Index, b.Index) })
}

// actionAt returns false unless the request has an action or an item with this decimal index.
func actionAt(request proto.Message, digits string) (FailedAction, bool) {
	index, err := strconv.Atoi(digits)
	if err != nil || index < 0 || index >= keyCount(request) {
		return FailedAction{}, false
	}
	part := partAt(request, index)
	return FailedAction{Index: index, Bucket: part.GetBucket(), Key: string(part.GetKey())}, true
}

func partAt(request proto.Message, index int) transactionPart {
	if read, ok := request.(*kvpb.TransactGetRequest); ok {
		return read.GetItems()[index]
	}
	return request.(*kvpb.TransactWriteRequest).GetActions()[index]
}
