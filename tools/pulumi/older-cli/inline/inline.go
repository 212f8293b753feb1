// Package inline runs a project's program through the Automation API, which needs no language host.
package inline

import (
	"context"
	"log"
	"os"

	"github.com/pulumi/pulumi/sdk/v3/go/auto"
	"github.com/pulumi/pulumi/sdk/v3/go/auto/optpreview"
	"github.com/pulumi/pulumi/sdk/v3/go/auto/optup"
	"github.com/pulumi/pulumi/sdk/v3/go/pulumi"
)

// Run takes the place of pulumi.Run. The command's argument is "preview" or "up".
func Run(program pulumi.RunFunc) {
	ctx := context.Background()
	stack, err := auto.SelectStackLocalSource(ctx, "test", ".", auto.Program(program))
	if err != nil {
		log.Fatal(err)
	}
	if os.Args[1] == "up" {
		_, err = stack.Up(ctx, optup.ProgressStreams(os.Stdout))
	} else {
		_, err = stack.Preview(ctx, optpreview.ProgressStreams(os.Stdout))
	}
	if err != nil {
		log.Fatal(err)
	}
}
