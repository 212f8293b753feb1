/** Declares an OUTSCALE account that needs a client certificate. */
import * as pulumi from "@pulumi/pulumi";
import { AccountMfa } from "pulumi-portcullis";

export const { certificates } = new AccountMfa("account", new pulumi.Config().requireObject("args"));
