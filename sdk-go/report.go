package quorate

import (
	"bytes"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

// WriteResult describes a put or a delete that has reached its quorum.
type WriteResult struct {
	// Context covers this write and what it has replaced. Pass it in [Options.Context] to replace exactly
	// this write, without reading the key first. If a concurrent put of this client was sent in place of this
	// one, it is the context of the write before both.
	Context []byte
	// Report says which replicas have stored the write.
	Report Report
	// Version is that of the new value after a put in a linearizable bucket. Otherwise it is 0.
	Version uint64
}

// Report says what a read or a write had achieved when its coordinator answered.
type Report struct {
	// Coordinator is the id of the node that has coordinated the request, such as "n2".
	Coordinator string
	// Required is the R or W of the request.
	Required int
	// Acknowledgements counts the replicas that have answered the read, or have stored the write durably.
	Acknowledgements int
	// Primaries counts the owners of the key among those replicas.
	Primaries int
	// Fallbacks counts the other nodes among those replicas.
	Fallbacks int
	// Nodes lists the ids of those replicas.
	Nodes []string
	// Hinted lists the unreachable owners for which another node keeps the write as a hint.
	Hinted []string
	// Strict is true if the owners alone have made up the quorum.
	Strict bool
	// Alone is true if a majority of the owners stored a conditional write, and none held another value.
	Alone bool
	// Contested is true if a conditional write met another value, which is now its sibling.
	Contested bool
	// Overwrote is true if a plain write has replaced all that a majority had acknowledged before.
	Overwrote bool
	// Rewritten is always false from cluster level 12 on. Below that level, it is true if a plain write was made
	// twice, to replace a value that its coordinator lacked.
	Rewritten bool
}

func newWriteResult(response writeResponse, err error) (WriteResult, error) {
	if err != nil {
		return WriteResult{}, err
	}
	// The client keeps the original context for its next write of the key.
	return WriteResult{
		Context: bytes.Clone(response.GetContext()),
		Report:  newReport(response.GetReport()),
		Version: versionOf(response),
	}, nil
}

// encodedReport is the report of a read as the node has sent it.
type encodedReport []byte

// decode returns nil for bytes that are no report, as for an answer without one.
func (e encodedReport) decode() *kvpb.Report {
	var report kvpb.Report
	if len(e) == 0 || proto.Unmarshal(e, &report) != nil {
		return nil
	}
	return &report
}

func newReport(r *kvpb.Report) Report {
	return Report{
		Coordinator:      r.GetCoordinator(),
		Required:         int(r.GetRequired()),
		Acknowledgements: int(r.GetAcknowledgements()),
		Primaries:        int(r.GetPrimaries()),
		Fallbacks:        int(r.GetFallbacks()),
		Nodes:            r.GetNodes(),
		Hinted:           r.GetHinted(),
		Strict:           r.GetStrict(),
		Alone:            r.GetAlone(),
		Contested:        r.GetContested(),
		Overwrote:        r.GetOverwrote(),
		Rewritten:        r.GetRewritten(),
	}
}
