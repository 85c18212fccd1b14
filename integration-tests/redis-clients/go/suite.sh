pins="go.mod go.sum"

install() {
    need go
    cp "$suite/go.mod" "$suite/go.sum" .
    go mod download
}

check() {
    cd "$suite"
    test -z "$(gofmt -l .)"
    go test -count=1 server_test.go "$1_test.go"
}
