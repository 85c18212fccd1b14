package quorate

import (
	"errors"
	"testing"
)

func TestAMistakeInAnActionNamesItsIndex(t *testing.T) {
	client := New(Config{})
	defer client.Close()
	users := client.Bucket("users")
	for name, action := range map[string]Action{
		"two conditions":          users.Item("17").Delete().IfAbsent().IfVersion(7),
		"a condition of a put":    users.With(Options{Context: []byte("seen")}).Item("17").Put("Ann"),
		"a TTL without a unit":    users.Item("17").Put("Ann").TTL(60),
		"a value that is no text": users.Item("17").Put("\xff"),
		"a zero value":            {},
	} {
		_, err := client.Transaction(users.Item("16").Delete(), action).Commit(t.Context())
		if failure, ok := errors.AsType[*Error](err); !ok || failure.Details["action"] != "1" || failure.OutcomeUnknown {
			t.Errorf("%s gave %v", name, err)
		}
	}
}

func TestAnEmptyRequestIDIsRefused(t *testing.T) {
	client := New(Config{})
	defer client.Close()
	_, err := client.Transaction(client.Bucket("users").Item("17").Delete()).WithRequestID("").Commit(t.Context())
	if failure, ok := errors.AsType[*Error](err); !ok || failure.Reason != ReasonRequestInvalid {
		t.Errorf("got %v", err)
	}
}
