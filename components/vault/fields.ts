/** Defines the fields that the components which configure Vault have in common. */
import { z } from "zod";
import { parsedText, textField } from "../shared/arguments/fields";
import { normalizeBoundCidrs } from "./vault-pki/auth/cidrs";

/** Vault's URL, where plain HTTP is allowed. */
export const originField = textField((text) => {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    return url !== undefined && ["http:", "https:"].includes(url.protocol) && url.href === `${url.origin}/`;
}, 'Invalid server address. Use only scheme, host and port, for example "https://vault.example.org:8200".');

export const boundCidrsField = z
    .array(parsedText((text) => normalizeBoundCidrs([text], "boundCidrs")))
    .min(1, "Must not be empty: anyone could connect. Give the networks that the clients connect from.");
