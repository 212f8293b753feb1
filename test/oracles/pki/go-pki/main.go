// Command go-pki verifies chains with Go's crypto/x509, and signs with the library that step-ca uses.
//
//	go-pki verify ROOTS CHAIN [LISTS]   prints "valid", "revoked", or why the chain is refused
//	go-pki step CSR                     prints an authority for the request, and a new root above it
package main

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"time"

	"go.step.sm/crypto/minica"
	"go.step.sm/crypto/x509util"
)

func main() {
	if os.Args[1] == "step" {
		signWithStep(os.Args[2])
	} else {
		fmt.Println(verify(os.Args[2], os.Args[3], os.Args[4:]))
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func readBlocks(path string) (blocks [][]byte) {
	for block, rest := pem.Decode(must(os.ReadFile(path))); block != nil; block, rest = pem.Decode(rest) {
		blocks = append(blocks, block.Bytes)
	}
	return blocks
}

func verify(roots, chain string, lists []string) string {
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	options.Roots.AppendCertsFromPEM(must(os.ReadFile(roots)))
	options.Intermediates.AppendCertsFromPEM(must(os.ReadFile(chain)))
	paths, err := must(x509.ParseCertificate(readBlocks(chain)[0])).Verify(options)
	if err != nil {
		return err.Error()
	}
	// Go has no revocation check of its own: programs look each certificate up, here from the root down.
	for i := len(paths[0]) - 2; i >= 0 && len(lists) > 0; i-- {
		if verdict := lookUp(paths[0][i], paths[0][i+1], lists[0]); verdict != "valid" {
			return verdict
		}
	}
	return "valid"
}

func lookUp(certificate, issuer *x509.Certificate, lists string) string {
	for _, der := range readBlocks(lists) {
		list := must(x509.ParseRevocationList(der))
		if list.CheckSignatureFrom(issuer) != nil || time.Now().After(list.NextUpdate) {
			continue
		}
		for _, entry := range list.RevokedCertificateEntries {
			if entry.SerialNumber.Cmp(certificate.SerialNumber) == 0 {
				return "revoked"
			}
		}
		return "valid"
	}
	return "no list of " + issuer.Subject.CommonName
}

func signWithStep(path string) {
	request := must(x509.ParseCertificateRequest(readBlocks(path)[0]))
	ca := must(minica.New())
	data := x509util.CreateTemplateData(request.Subject.CommonName, nil)
	profile := x509util.WithTemplate(x509util.DefaultIntermediateTemplate, data)
	template := must(x509util.NewCertificate(request, profile)).GetCertificate()
	template.NotBefore, template.NotAfter = ca.Root.NotBefore, ca.Root.NotAfter
	signed := must(x509util.CreateCertificate(template, ca.Root, request.PublicKey, ca.RootSigner))
	for _, certificate := range []*x509.Certificate{signed, ca.Root} {
		fmt.Print(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})))
	}
}
