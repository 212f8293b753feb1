// Requires client certificates for access to an OUTSCALE account.
package main

import (
	"github.com/pulumi/pulumi-portcullis/sdk/go/portcullis"
	"github.com/pulumi/pulumi/sdk/v3/go/pulumi"
	"github.com/pulumi/pulumi/sdk/v3/go/pulumi/config"
)

func main() {
	pulumi.Run(func(ctx *pulumi.Context) error {
		account, err := portcullis.NewAccountMfa(ctx, "account", &portcullis.AccountMfaArgs{
			// Each client gets a certificate, and is protected from lock-out.
			Clients: portcullis.AccountMfaClientMap{
				"operator": portcullis.AccountMfaClientArgs{},
				"pipeline": portcullis.AccountMfaClientArgs{},
			},
			// Emergency access if certificates fail. Do not use the address that you work from.
			BackupIpRanges: pulumi.ToStringArray([]string{config.Require(ctx, "backupAddress")}),
		})
		if err != nil {
			return err
		}

		// Certificates and private keys, encrypted in state.
		ctx.Export("certificates", account.Certificates)
		return nil
	})
}
