// Exports outputs that are absent, wholly or in part. Java decodes each output into its generated class.
package gates;

import com.pulumi.Pulumi;
import com.pulumi.portcullis.TrustBundle;
import com.pulumi.portcullis.TrustBundleArgs;
import com.pulumi.portcullis.VaultPki;
import com.pulumi.portcullis.VaultPkiArgs;
import com.pulumi.portcullis.inputs.PkiWorkloadsArgs;

public class AbsentOutputs {
    public static void main(String[] args) {
        // As in App.java.
        java.util.concurrent.ForkJoinPool.commonPool().setParallelism(4);
        Pulumi.run(context -> {
            var issuer = new VaultPki("issuer", VaultPkiArgs.builder()
                .address("https://vault.invalid:8200")
                .commonName("Example Vault Issuer")
                .organization("Example")
                .country("FR")
                .domains("internal.example.org")
                .workloads(PkiWorkloadsArgs.builder().build())
                .build());
            context.export("hasAppRole", issuer.approles().applyValue(roles -> roles.certManager() != null));

            var waiting = new TrustBundle("waiting", TrustBundleArgs.builder().roots("").whenSigned(issuer.stage()).build());
            context.export("configMapName", waiting.configMapName());
        });
    }
}
