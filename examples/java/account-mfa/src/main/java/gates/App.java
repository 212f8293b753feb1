// Requires client certificates for access to an OUTSCALE account.
package gates;

import com.pulumi.Pulumi;
import com.pulumi.portcullis.AccountMfa;
import com.pulumi.portcullis.AccountMfaArgs;
import com.pulumi.portcullis.inputs.AccountMfaClientArgs;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;

public class App {
    public static void main(String[] args) {
        // On Java 25 with one or two cores, Pulumi's SDK 1.36.1 otherwise never ends (pulumi/pulumi-java#2270).
        ForkJoinPool.commonPool().setParallelism(Math.max(4, ForkJoinPool.getCommonPoolParallelism()));
        Pulumi.run(context -> {
            var defaults = AccountMfaClientArgs.builder().build();
            var account = new AccountMfa("account", AccountMfaArgs.builder()
                // Each client gets a certificate, and is protected from lock-out.
                .clients(Map.of("operator", defaults, "pipeline", defaults))
                // Emergency access if certificates fail. Do not use the address that you work from.
                .backupIpRanges(context.config().require("backupAddress"))
                .build());

            // Certificates and private keys, encrypted in state. Java cannot export a generated class.
            context.export("certificates", account.certificates().applyValue(clients -> {
                var exported = new HashMap<String, Map<String, String>>();
                clients.forEach((name, client) -> exported.put(name, Map.of(
                    "certificatePem", client.certificatePem(),
                    "privateKeyPem", client.privateKeyPem().orElse(""))));
                return exported;
            }));
        });
    }
}
