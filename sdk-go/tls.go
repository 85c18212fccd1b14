package quorate

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// TLSFiles names the PEM files from which [LoadTLS] builds a configuration.
type TLSFiles struct {
	// CA holds the cluster's CA, as "kvctl cert show" prints it. It is required.
	CA string
	// Certificate identifies the user in place of a token. It holds a certificate and its key, as
	// "kvctl cert client" prints them.
	Certificate string
	// Key holds the key of the certificate, if that has a file of its own.
	Key string
}

// LoadTLS returns a configuration for [Config.TLS]. Each new connection reads the client certificate
// again, so you can renew it by replacing its file. While the file is unusable, connections log a
// warning and use the last good certificate.
func LoadTLS(files TLSFiles) (*tls.Config, error) {
	authority, err := readPEM(files.CA)
	if err != nil {
		return nil, fmt.Errorf("quorate: cannot read the CA in TLSFiles.CA: %w", err)
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	if !config.RootCAs.AppendCertsFromPEM(authority) {
		return nil, fmt.Errorf("quorate: %s has no certificate in PEM format; write it with 'kvctl cert show'", files.CA)
	}
	if files.Certificate == "" {
		if files.Key != "" {
			return nil, errors.New("quorate: TLSFiles.Key is set without TLSFiles.Certificate")
		}
		return config, nil
	}
	first, err := files.loadCertificate()
	if err != nil {
		return nil, err
	}
	var lastGood atomic.Pointer[tls.Certificate]
	lastGood.Store(first)
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		certificate, err := files.loadCertificate()
		if err != nil {
			slog.Warn("quorate: the client keeps its last good certificate", "error", err)
			return lastGood.Load(), nil
		}
		lastGood.Store(certificate)
		return certificate, nil
	}
	return config, nil
}

func (f TLSFiles) loadCertificate() (*tls.Certificate, error) {
	chain, err := readPEM(f.Certificate)
	if err != nil {
		return nil, fmt.Errorf("quorate: cannot read the client certificate: %w", err)
	}
	key := chain
	if f.Key != "" {
		if key, err = readPEM(f.Key); err != nil {
			return nil, fmt.Errorf("quorate: cannot read the key of the client certificate: %w", err)
		}
	}
	certificate, err := tls.X509KeyPair(chain, key)
	if err != nil {
		return nil, fmt.Errorf("quorate: cannot use the certificate in %s with the key in %s: %w; "+
			"'kvctl cert client' prints both", f.Certificate, cmp.Or(f.Key, f.Certificate), err)
	}
	return &certificate, nil
}

// readPEM also accepts a byte order mark and UTF-16, which a redirection in PowerShell writes.
func readPEM(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	data, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	return data, err
}
