// Requires client certificates for access to an OUTSCALE account.
package gates;

import com.pulumi.Pulumi;
import com.pulumi.portcullis.AccountMfa;
import com.pulumi.portcullis.AccountMfaArgs;
import com.pulumi.portcullis.inputs.AccountMfaClientArgs;
import java.util.HashMap;
import java.util.Map;

public class App {
    public static void main(String[] args) {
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
