// Selects, marks and uses a profile with OUTSCALE's Go SDK, to which octl leaves all three.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/outscale/osc-sdk-go/services/osc/v3"
	"github.com/outscale/osc-sdk-go/v3/pkg/options"
	"github.com/outscale/osc-sdk-go/v3/pkg/profile"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	if os.Args[1] == "use" {
		file, err := profile.LoadConfigFile(profile.NewOptions())
		check(err)
		check(file.SetDefault(os.Args[2]))
		check(file.Save())
		return
	}
	current, err := profile.New()
	check(err)
	if os.Args[1] == "current" {
		fmt.Println(current.AccessKey, current.Region)
		return
	}
	if !strings.HasPrefix(current.Endpoints[profile.OscServiceApi], "https://127.0.0.1:") {
		log.Fatal("the profile does not lead to the emulator")
	}
	client, err := osc.NewClient(current, options.WithoutLogging())
	check(err)
	_, err = client.ReadVms(context.Background(), osc.ReadVmsRequest{})
	check(err)
}
