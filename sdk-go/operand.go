package quorate

import (
	"encoding/json"
	"math/big"
	"reflect"
)

// Operand is what a query of an [Index] compares a field with: a string, a []byte, a bool or a number. Any other
// value counts as the string or the number that [encoding/json] writes for it, such as a *big.Int, a
// [json.Number] or a [time.Time]. No number is rounded. NaN and the infinities fail with [ReasonRequestInvalid].
type Operand = any

// encodeOperand never returns nil without an error, since nil would be no bound.
func encodeOperand(what string, operand Operand) ([]byte, error) {
	if text, ok := operand.(string); ok {
		return []byte(text), nil
	}
	if v := reflect.ValueOf(operand); v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 && !marshalsItself(v) {
		return append([]byte{}, v.Bytes()...), nil
	}
	large, _ := operand.(*big.Float)
	written, err := encodeJSON(operand)
	if err != nil || written[0] == 'n' || written[0] == '[' || written[0] == '{' || large != nil && large.IsInf() {
		return nil, invalidRequest("", "%s must be text, bytes, a bool or a finite number, not %v of the type %[2]T; "+
			"nothing was sent", what, operand)
	}
	var text string
	if json.Unmarshal(written, &text) == nil {
		return []byte(text), nil
	}
	return written, nil
}
