// Runs trust-manager's Bundle controller alone, because its own command listens on every network interface.
package main

import (
	"flag"
	"log"

	trust "github.com/cert-manager/trust-manager/pkg/apis/trust/v1alpha1"
	"github.com/cert-manager/trust-manager/pkg/bundle"
	"github.com/cert-manager/trust-manager/pkg/bundle/controller"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func main() {
	options := controller.Options{Namespace: "default"}
	flag.StringVar(&options.DefaultPackageLocation, "public-roots", "", "the JSON file that useDefaultCAs reads")
	// controller-runtime adds the flag -kubeconfig.
	flag.Parse()
	ctrl.SetLogger(klog.Background())
	exitOnError(trust.AddToScheme(scheme.Scheme))
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Cache:   bundle.CacheOpts(options),
		Metrics: metrics.Options{BindAddress: "0"},
	})
	exitOnError(err)
	ctx := ctrl.SetupSignalHandler()
	exitOnError(bundle.SetupWithManager(ctx, manager, options))
	exitOnError(manager.Start(ctx))
}

func exitOnError(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
