package quorate

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
	"maps"
	"slices"
)

// jsonTree is a JSON value whose numbers and strings have the text that they were written with.
type jsonTree struct {
	// kind is 't' for both booleans.
	kind     jsontext.Kind
	text     string
	names    []string
	members  map[string]*jsonTree
	elements []*jsonTree
}

func newJSONObject() *jsonTree {
	return &jsonTree{kind: '{', members: map[string]*jsonTree{}}
}

// parseJSON accepts what encoding/json does.
func parseJSON(data []byte) (*jsonTree, error) {
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	decoder := jsontext.NewDecoder(bytes.NewBuffer(data), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	tree, err := readJSON(decoder)
	if err != nil {
		return nil, err
	}
	if _, err := decoder.ReadToken(); err != io.EOF {
		return nil, errors.New("the JSON goes on after its value")
	}
	return tree, nil
}

func readJSON(decoder *jsontext.Decoder) (*jsonTree, error) {
	tree := &jsonTree{kind: decoder.PeekKind()}
	switch tree.kind {
	case '{':
		tree = newJSONObject()
	case '[':
	case 'f':
		tree.kind = 't'
		fallthrough
	default:
		text, err := decoder.ReadValue()
		tree.text = string(text)
		return tree, err
	}
	if _, err := decoder.ReadToken(); err != nil {
		return nil, err
	}
	for next := decoder.PeekKind(); next != '}' && next != ']'; next = decoder.PeekKind() {
		var name string
		if tree.kind == '{' {
			token, err := decoder.ReadToken()
			if err != nil {
				return nil, err
			}
			name = token.String()
		}
		part, err := readJSON(decoder)
		if err != nil {
			return nil, err
		}
		if tree.kind == '{' {
			tree.set(name, part)
		} else {
			tree.elements = append(tree.elements, part)
		}
	}
	_, err := decoder.ReadToken()
	return tree, err
}

func (t *jsonTree) set(name string, member *jsonTree) {
	if t.members[name] == nil {
		t.names = append(t.names, name)
	}
	t.members[name] = member
}

// equal ignores the order of members.
func (t *jsonTree) equal(other *jsonTree) bool {
	return t == other || t.kind == other.kind && t.text == other.text &&
		maps.EqualFunc(t.members, other.members, (*jsonTree).equal) &&
		slices.EqualFunc(t.elements, other.elements, (*jsonTree).equal)
}

func (t *jsonTree) appendTo(data []byte) []byte {
	switch t.kind {
	case '{':
		data = append(data, '{')
		for i, name := range t.names {
			if i > 0 {
				data = append(data, ',')
			}
			data, _ = jsontext.AppendQuote(data, name) // The decoder has made it UTF-8.
			data = t.members[name].appendTo(append(data, ':'))
		}
		return append(data, '}')
	case '[':
		data = append(data, '[')
		for i, element := range t.elements {
			if i > 0 {
				data = append(data, ',')
			}
			data = element.appendTo(data)
		}
		return append(data, ']')
	}
	return append(data, t.text...)
}

// jsonContent is a place in a value, or the exact number at a place.
type jsonContent struct{ place, number string }

// contents lists the places and the numbers without their order, which a set does not keep. Only numbers
// have a text.
func (t *jsonTree) contents(path string, visit func(content jsonContent, text string)) {
	visit(jsonContent{place: path}, "")
	if t.kind == '0' {
		visit(jsonContent{path, exactValue(t.text)}, t.text)
	}
	for _, name := range t.names {
		t.members[name].contents(path+"."+name, visit)
	}
	for _, element := range t.elements {
		element.contents(path+"[]", visit)
	}
}
