module pulumi-portcullis.invalid/test/oracles/osc-sdk-go

go 1.27

require (
	github.com/outscale/osc-sdk-go/services/osc/v3 v3.0.0-rc.8
	github.com/outscale/osc-sdk-go/v3 v3.0.0-rc.8
)

require (
	github.com/aws/smithy-go/aws-http-auth v1.2.2 // indirect
	github.com/benbjohnson/clock v1.3.0 // indirect
	github.com/hashicorp/go-cleanhttp v0.5.2 // indirect
	github.com/hashicorp/go-retryablehttp v0.7.8 // indirect
	github.com/mattn/go-colorable v0.1.14 // indirect
	go.uber.org/ratelimit v0.3.1 // indirect
	golang.org/x/sys v0.39.0 // indirect
)
