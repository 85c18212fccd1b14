package quorate

import (
	"reflect"
	"testing"

	"google.golang.org/protobuf/proto"

	"quorate.dev/sdk-go/internal/kvpb"
)

func TestAReadDecodesItsReportOnDemand(t *testing.T) {
	encoded, err := proto.Marshal(&kvpb.Report{Coordinator: "n2", Required: 2})
	noError(t, err)
	bucket := fakeNode{perform: func(_ *kvpb.PipelineRequest_Operation, answer *kvpb.PipelineResponse_Outcome) {
		answer.Outcome = &kvpb.PipelineResponse_Outcome_Get{Get: &kvpb.GetResponse{Report: encoded}}
	}}.start(t, Config{})
	seen, err := bucket.Read(t.Context(), "key")
	noError(t, err)
	if got := seen.Report(); got.Coordinator != "n2" || got.Required != 2 {
		t.Errorf("got %+v, want the report of n2", got)
	}
}

func TestEachFieldOfTheProtoReachesTheSameFieldOfReport(t *testing.T) {
	samples := map[reflect.Kind]any{
		reflect.String: "n1", reflect.Uint32: uint32(1), reflect.Bool: true, reflect.Slice: []string{"n1"},
	}
	for field := range reflect.TypeFor[kvpb.Report]().Fields() {
		if !field.IsExported() {
			continue
		}
		var message kvpb.Report
		reflect.ValueOf(&message).Elem().FieldByName(field.Name).Set(reflect.ValueOf(samples[field.Type.Kind()]))
		if got := reflect.ValueOf(newReport(&message)).FieldByName(field.Name); !got.IsValid() || got.IsZero() {
			t.Errorf("Report lacks %s", field.Name)
		}
	}
}
