// Arguments as programs write them for the packages of 0.2.0 and 0.3.0. This file only has to compile.
package main

import (
	"github.com/pulumi/pulumi-portcullis/sdk/go/portcullis"
	"github.com/pulumi/pulumi/sdk/v3/go/pulumi"
)

func buildArguments(text pulumi.StringOutput, list pulumi.StringArrayOutput) []any {
	return []any{
		portcullis.CertificateRuleArgs{Cns: pulumi.StringArray{pulumi.String("operator"), text}, IpRanges: list},
		portcullis.AccountMfaArgs{Operator: pulumi.String("operator"), KeepDefaultRule: pulumi.Bool(true)},
		portcullis.AccountMfaArgs{Operator: text},
		portcullis.VaultClusterArgs{VpcId: pulumi.String("vpc-1"), EgressCidrs: pulumi.ToStringArray([]string{"10.0.0.0/16"})},
		portcullis.VaultClusterArgs{VpcId: text, EgressCidrs: list},
	}
}
