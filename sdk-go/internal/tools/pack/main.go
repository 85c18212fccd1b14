// Pack writes the SDK as a module zip, in a folder that GOPROXY can name. Run it through scripts/package.
package main

import (
	"bytes"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

func main() {
	source := flag.String("source", "", "the folder of the SDK")
	version := flag.String("version", "", "the version, such as v1.0.0")
	out := flag.String("out", "", "the root folder of the proxy")
	flag.Parse()
	if err := pack(module.Version{Path: "quorate.dev/sdk-go", Version: *version}, *source, *out); err != nil {
		log.Fatal(err)
	}
}

func pack(m module.Version, source, out string) error {
	var archive bytes.Buffer
	if err := zip.CreateFromDir(&archive, m, source); err != nil {
		return err
	}
	goMod, err := os.ReadFile(filepath.Join(source, "go.mod"))
	if err != nil {
		return err
	}
	folder := filepath.Join(out, m.Path, "@v")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	for name, content := range map[string][]byte{
		"list":              []byte(m.Version + "\n"),
		m.Version + ".info": fmt.Appendf(nil, `{"Version": %q}`, m.Version),
		m.Version + ".mod":  goMod,
		m.Version + ".zip":  archive.Bytes(),
	} {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}
