package quorate

import (
	"reflect"
	"testing"

	"quorate.dev/sdk-go/internal/kvpb"
)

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
