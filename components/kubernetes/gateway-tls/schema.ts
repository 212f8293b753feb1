/** Puts the schema of GatewayTls's arguments together from its parts in checks/. */
import { refuseIf, rule } from "../../shared/arguments/rules";
import { isSubdomain } from "../api/names";
import { CERTIFICATE_RULES } from "./checks/certificate-rules";
import { gatewaySchema, type KnownSettings } from "./checks/gateway-schema";
import { ROUTE_RULES } from "./checks/route-rules";
import { assignSecrets } from "./secrets";

export function createGatewaySchema(name: string): typeof gatewaySchema {
    return gatewaySchema.check(
        refuseIf(
            // Gateway controllers use the name in service names and labels, which are limited to 63 characters.
            ({ gatewayName = name }) => !isSubdomain(gatewayName) || gatewayName.length > 63,
            "gatewayName",
            "Invalid Gateway name. Use 1 to 63 lower-case letters, digits, hyphens and dots.",
        ),
        ...[...CERTIFICATE_RULES, ...ROUTE_RULES].map((check) =>
            rule((args: KnownSettings, refuse) => {
                check(args, assignSecrets(name, args), refuse);
            }),
        ),
    );
}
