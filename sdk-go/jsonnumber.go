package quorate

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// noFloat is the width of the narrowest float in a type that has none.
const noFloat = 128

// narrowestFloat returns the bits of the narrowest float into which a type may decode a number.
func narrowestFloat(t reflect.Type, useNumber bool, visited map[reflect.Type]bool) int {
	if visited[t] {
		return noFloat
	}
	visited[t] = true
	bits := noFloat
	switch t.Kind() {
	case reflect.Float32, reflect.Float64:
		return t.Bits()
	case reflect.Interface:
		if !useNumber {
			return 64
		}
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return narrowestFloat(t.Elem(), useNumber, visited)
	case reflect.Struct:
		for field := range t.Fields() {
			bits = min(bits, narrowestFloat(field.Type, useNumber, visited))
		}
	}
	return bits
}

// roundedInteger fails if decoding has turned an integer into a float with other digits, which
// encoding/json does without an error. Only the value's JSON tells which numbers went into floats.
func roundedInteger(data []byte, value any, floatBits int) error {
	// A float holds each integer with fewer digits.
	minDigits := 16
	if floatBits == 32 {
		minDigits = 8
	}
	if floatBits == noFloat || !hasInteger(data, minDigits) {
		return nil
	}
	stored, err := parseJSON(data)
	if err != nil {
		return nil
	}
	// rounded holds what a float would make of each integer that it cannot hold.
	rounded := map[jsonContent]string{}
	stored.contents("", func(c jsonContent, text string) {
		if len(text) < minDigits || strings.ContainsAny(text, ".eE") {
			return
		}
		for bits := floatBits; bits <= 64; bits *= 2 {
			float, err := strconv.ParseFloat(text, bits)
			if err != nil {
				continue
			}
			if exact := exactValue(strconv.FormatFloat(float, 'e', -1, bits)); exact != c.number {
				rounded[jsonContent{strings.ToLower(c.place), exact}] = text
			}
		}
	})
	if len(rounded) == 0 {
		return nil
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		return nil // The type is only read.
	}
	known, err := parseJSON(encoded)
	if err != nil {
		return nil
	}
	// Another element of an array may have had the rounded number all along.
	surplus := map[jsonContent]int{}
	known.contents("", func(c jsonContent, _ string) { surplus[jsonContent{strings.ToLower(c.place), c.number}]++ })
	stored.contents("", func(c jsonContent, _ string) { surplus[jsonContent{strings.ToLower(c.place), c.number}]-- })
	for c, text := range rounded {
		if surplus[c] > 0 {
			return fmt.Errorf("a float cannot hold %s; read it into an int64 or a json.Number, or use ExactJSON", text)
		}
	}
	return nil
}

// hasInteger may also be true for digits in a string.
func hasInteger(data []byte, minDigits int) bool {
	for start := 0; start < len(data); start++ {
		end := start
		for end < len(data) && '0' <= data[end] && data[end] <= '9' {
			end++
		}
		if end-start >= minDigits && (start == 0 || data[start-1] != '.' && data[start-1] != '"') {
			return true
		}
		start = end
	}
	return false
}

// exactValue returns the same text for all notations of one decimal number.
func exactValue(number string) string {
	mantissa, power, _ := strings.Cut(strings.ToLower(number), "e")
	exponent, _ := strconv.Atoi(power) // It is 0 if there is none, and the nearest int if it is huge.
	unsigned := strings.TrimPrefix(mantissa, "-")
	whole, fraction, _ := strings.Cut(unsigned, ".")
	all := strings.TrimLeft(whole+fraction, "0")
	digits := strings.TrimRight(all, "0")
	if digits == "" {
		return "0"
	}
	sign := mantissa[:len(mantissa)-len(unsigned)]
	return sign + digits + "e" + strconv.Itoa(exponent-len(fraction)+len(all)-len(digits))
}
