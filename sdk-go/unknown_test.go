package quorate

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"
)

func TestJSONFollowsTheSharedVectors(t *testing.T) {
	text, err := os.ReadFile("../integration-tests/sdk-conformance/json-vectors.txt")
	noError(t, err)
	lines := bytes.Split(bytes.TrimSpace(text), []byte("\n"))[1:]
	expectEqual(t, len(lines) > 20, true)
	for _, line := range lines {
		row := bytes.Split(line, []byte(" | "))
		var siblings []jsonVersion[[]byte]
		for i := 3; i < len(row); i += 2 {
			siblings = append(siblings, jsonVersion[[]byte]{row[i], row[i+1]})
		}
		written, err := restorer{foldsNames: true}.restoreJSON(row[1], siblings)
		if err != nil {
			written = []byte("fails")
		}
		if !bytes.Equal(written, row[2]) {
			t.Errorf("%s: got %s (%v), want %s", row[0], written, err, row[2])
		}
	}
}

func decodingFails[T any](stored string) bool {
	_, err := JSON[T](nil).Decode([]byte(stored))
	return err != nil
}

func TestJSONRefusesAnIntegerThatAFloatWouldRound(t *testing.T) {
	type celsius float32
	type reading struct {
		ID      int64
		Total   float64
		Degrees []celsius
		Next    *reading
	}
	for stored, fails := range map[string]bool{
		`{"ID":9007199254740993,"Total":9007199254740992}`:      false,
		`{"other":9007199254740993,"Total":123456789}`:          false,
		`{"Total":1152921504606847000,"Degrees":[10000000000]}`: false,
		`{"Total":0.12345678901234567890}`:                      false,
		`{"total":9007199254740993}`:                            true,
		`{"Next":{"Total":-1152921504606846976}}`:               true,
		`{"Degrees":[16777216,16777217]}`:                       true,
		`{"ID":1.5}`:                                            true,
	} {
		if decodingFails[reading](stored) != fails {
			t.Errorf("%s: want a failure: %v", stored, fails)
		}
	}
	expectEqual(t, decodingFails[any](`9007199254740993`), true)
	expectEqual(t, decodingFails[map[string]any](`{"a":[1541815603606036481]}`), true)
	expectEqual(t, decodingFails[map[string]any](`{"a":"id 1541815603606036481"}`), false)
}

func TestExactJSONGivesAllDigits(t *testing.T) {
	value, err := ExactJSON[any](nil).Decode([]byte(`1541815603606036481`))
	noError(t, err)
	expectEqual(t, value, any(json.Number("1541815603606036481")))
	if _, err := ExactJSON[any](nil).Decode([]byte(`{} {}`)); err == nil {
		t.Error("two values were taken for one")
	}
}

type person struct {
	Name    string `json:",omitempty"`
	Address struct{ City string }
}

func replaceJSON[T any](t *testing.T, codec Codec[T], value T, siblings ...string) (string, error) {
	encoded, err := codec.Encode(value)
	noError(t, err)
	var replaced [][]byte
	for _, sibling := range siblings {
		replaced = append(replaced, []byte(sibling))
	}
	written, err := codec.keepUnknown(encoded, replaced)
	return string(written), err
}

func TestAMemberKeepsTheCaseOfItsStoredName(t *testing.T) {
	moved := person{}
	moved.Address.City = "Rome"
	written, err := replaceJSON(t, JSON[person](nil), moved, `{"name":"Ada","address":{"city":"Oslo","zip":"0150"}}`)
	noError(t, err)
	expectEqual(t, written, `{"address":{"zip":"0150","city":"Rome"}}`)
}

func TestAMemberThatWasLeftOutAsEmptyKeepsItsStoredName(t *testing.T) {
	written, err := replaceJSON(t, JSON[person](nil), person{Name: "Ada"}, `{"name":"","address":{"city":""}}`)
	noError(t, err)
	expectEqual(t, written, `{"name":"Ada","address":{"city":""}}`)
}

func TestAChangeMayCompleteAValueThatTheCodecRefusesToWrite(t *testing.T) {
	type address struct {
		City   string
		Street string `json:",omitempty"`
	}
	codec := JSON[address](nil)
	codec.Encode = func(value address) ([]byte, error) {
		if value.City == "" {
			return nil, errors.New("no city")
		}
		return json.Marshal(value)
	}
	written, err := replaceJSON(t, codec, address{City: "Rome"}, `{"zip":150}`)
	noError(t, err)
	expectEqual(t, written, `{"zip":150,"City":"Rome"}`)
	_, err = replaceJSON(t, codec, address{City: "Rome"}, `{"Street":"A"}`)
	if err == nil || !strings.Contains(err.Error(), "would change the value") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestAnUnknownMemberMustNotUndoAChange(t *testing.T) {
	_, err := replaceJSON(t, JSON[person](nil), person{}, `{"name":"Ada","Name":"Eve"}`)
	if err == nil || !strings.Contains(err.Error(), "would change the value") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func genericLatest[T any]() Codec[T] {
	return JSON(Latest[T])
}

func TestOnlyLatestDropsTheMembersOfOlderSiblings(t *testing.T) {
	type score struct{ Best int }
	highest := func(all []*score) *score { return &score{max(all[0].Best, all[1].Best)} }
	for want, codec := range map[string]Codec[*score]{
		`{"b":2,"Best":3}`:       genericLatest[*score](),
		`{"b":2,"a":1,"Best":3}`: JSON(highest),
	} {
		written, err := replaceJSON(t, codec, &score{3}, `{"a":1,"Best":2}`, `{"b":2,"Best":2}`)
		noError(t, err)
		expectEqual(t, written, want)
	}
}

func BenchmarkChangeOfJSON(b *testing.B) {
	type line struct {
		SKU   string
		Count int
		Price float64
	}
	type order struct {
		ID    int64
		State string
		Lines []line
	}
	codec := JSON[order](nil)
	known := `"ID":17,"State":"new","Lines":[` + strings.Repeat(`{"SKU":"book-1234","Count":2,"Price":19.95},`, 21) + `{"SKU":"pen","Count":1,"Price":2.5}]}`
	for _, each := range []struct {
		name, stored string
		drop         bool
	}{{"dropping", `{` + known, true}, {"nothing to keep", `{` + known, false}, {"one member", `{"gift":true,` + known, false}} {
		b.Run(each.name, func(b *testing.B) {
			codec.DropUnknown = each.drop
			stored := [][]byte{[]byte(each.stored)}
			for b.Loop() {
				value, _ := codec.Decode(stored[0])
				value.State = "paid"
				encoded, _ := codec.Encode(value)
				if _, err := codec.keepUnknown(encoded, stored); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
