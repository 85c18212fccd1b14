package quorate_test

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"
)

// The first program of the README is left out here, because GoSdkIT installs and runs it.
func TestTheSnippetsOfTheReadmeAreCompiledExamples(t *testing.T) {
	withoutTabs := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return strings.ReplaceAll(string(text), "\t", "")
	}
	examples := withoutTabs("example_test.go")
	snippets := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(withoutTabs("README.md"), -1)
	for _, snippet := range snippets[1:] {
		if !strings.Contains(examples, snippet[1]) {
			t.Errorf("example_test.go lacks this snippet of the README:\n%s", snippet[1])
		}
	}
}

// An example that gets an error ends the tests through log.Fatal.
func TestTheExamplesRunOnACluster(t *testing.T) {
	if seeds[0] == "" {
		t.Skip("QUORATE_TEST_SEED names no cluster")
	}
	for _, example := range []func(){
		ExampleBucket, ExampleError, ExampleBucket_Update, ExampleMap, ExampleBucket_With,
		ExampleBucket_Increment, ExampleBucket_Add, ExampleTransactWithResult, ExampleClient_Transaction, ExampleBucket_Lease, ExampleBucket_AwaitLease,
		ExampleBucket_Read, ExampleBucket_GetMany, ExamplePartition, ExampleBucket_Query, ExampleBucket_Scan, ExampleScanner, ExampleListener,
	} {
		example()
	}
	left, err := profiles.GetMany(ctx, "gophers/ada", "gophers/ken")
	if err != nil || len(left) != 1 || left["gophers/ken"].Name != "Ken" {
		t.Errorf("got %v and %v, want only the profile of Ken", left, err)
	}
	err = errors.Join(
		profiles.DeleteMany(ctx, "gophers/ken", "gopher-settings/ada", "gopher-sessions/7f3a", "gopher-record"),
		client.Bucket("names").DeleteMany(ctx, "gopher-balance", "gopher-pens", "gopher-order-17"),
		client.Bucket("views").Delete(ctx, "gopher-home"),
		client.Bucket("carts").Delete(ctx, "gopher-ada"),
	)
	if err != nil {
		t.Error(err)
	}
}
