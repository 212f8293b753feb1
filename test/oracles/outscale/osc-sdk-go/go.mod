module pulumi-portcullis.invalid/test/oracles/osc-sdk-go

go 1.27

require github.com/outscale/osc-sdk-go/v3 v3.0.0-rc.8

require (
	dario.cat/mergo v1.0.2 // indirect
	github.com/aws/smithy-go/aws-http-auth v1.2.2 // indirect
	github.com/benbjohnson/clock v1.3.0 // indirect
	github.com/google/uuid v1.6.0 // indirect
	github.com/hashicorp/go-cleanhttp v0.5.2 // indirect
	github.com/hashicorp/go-retryablehttp v0.7.8 // indirect
	github.com/oapi-codegen/runtime v1.6.0 // indirect
	go.uber.org/ratelimit v0.3.1 // indirect
)
