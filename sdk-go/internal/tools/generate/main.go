// Generate writes the Go types for the messages of the key-value API. Run it through scripts/generate.
//
// The tools are a module of their own, so that the SDK does not depend on them. Its go.mod pins every
// version, which makes the output the same on all machines.
package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/pluginpb"
)

const (
	publicFolder  = "quorate/kv/v1/"
	privateFolder = "quorate/sdkgo/v1/"
)

var files = []string{"kv_service.proto", "merged_value.proto", "topology_service.proto", "types.proto"}

var privateNames = strings.NewReplacer(
	publicFolder, privateFolder,
	"quorate.kv.v1", "quorate.sdkgo.v1",
	"quorate.dev/proto/kv/v1;kvv1", "quorate.dev/sdk-go/internal/kvpb",
)

// The SDK keeps the report of a read as bytes, which are the same on the wire. Few callers look at it,
// and decoding it takes a third of the allocations of an answer.
var reportOfRead = regexp.MustCompile(`(message GetResponse \{[^}]*)Report report`)

func main() {
	root := flag.String("proto", "", "the root folder of the .proto files")
	out := flag.String("out", "", "the folder for the generated files")
	public := flag.Bool("public", false, "keep the public names, as a user's own stubs do")
	flag.Parse()

	names := privateNames
	if *public {
		names = strings.NewReplacer()
	}
	request, err := compile(*root, names)
	if err != nil {
		log.Fatal(err)
	}
	if err := generate(request, *out); err != nil {
		log.Fatal(err)
	}
}

// compile parses the files with their names replaced. It leaves out the comments, so that rewording
// one does not outdate the generated code.
func compile(root string, names *strings.Replacer) (*pluginpb.CodeGeneratorRequest, error) {
	open := func(name string) (io.ReadCloser, error) {
		source, err := os.ReadFile(filepath.Join(root, strings.Replace(name, privateFolder, publicFolder, 1)))
		if err != nil {
			return nil, err
		}
		if strings.HasPrefix(name, privateFolder) {
			source = reportOfRead.ReplaceAll(source, []byte("${1}bytes report"))
		}
		return io.NopCloser(strings.NewReader(names.Replace(string(source)))), nil
	}
	request := &pluginpb.CodeGeneratorRequest{}
	for _, file := range files {
		request.FileToGenerate = append(request.FileToGenerate, names.Replace(publicFolder+file))
	}
	compiler := protocompile.Compiler{Resolver: &protocompile.SourceResolver{Accessor: open}}
	compiled, err := compiler.Compile(context.Background(), request.FileToGenerate...)
	if err != nil {
		return nil, err
	}
	for _, file := range compiled {
		addAfterImports(request, file)
	}
	return request, nil
}

// addAfterImports adds a file once, and after the files that it imports, as plugins require.
func addAfterImports(request *pluginpb.CodeGeneratorRequest, file protoreflect.FileDescriptor) {
	same := func(added *descriptorpb.FileDescriptorProto) bool { return added.GetName() == file.Path() }
	if slices.ContainsFunc(request.ProtoFile, same) {
		return
	}
	for i := range file.Imports().Len() {
		addAfterImports(request, file.Imports().Get(i))
	}
	request.ProtoFile = append(request.ProtoFile, protodesc.ToFileDescriptorProto(file))
}

// generate runs protoc-gen-go and writes its files.
func generate(request *pluginpb.CodeGeneratorRequest, out string) error {
	input, err := proto.Marshal(request)
	if err != nil {
		return err
	}
	plugin := exec.Command("go", "tool", "protoc-gen-go")
	plugin.Stdin = bytes.NewReader(input)
	plugin.Stderr = os.Stderr
	output, err := plugin.Output()
	if err != nil {
		return fmt.Errorf("protoc-gen-go: %w", err)
	}
	var response pluginpb.CodeGeneratorResponse
	if err := proto.Unmarshal(output, &response); err != nil {
		return err
	}
	if response.Error != nil {
		return fmt.Errorf("protoc-gen-go: %s", response.GetError())
	}
	for _, file := range response.File {
		name := filepath.Join(out, path.Base(file.GetName()))
		if err := os.WriteFile(name, []byte(file.GetContent()), 0o644); err != nil {
			return err
		}
	}
	return nil
}
