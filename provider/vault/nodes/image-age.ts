/** Defines what a VaultCluster stores about the age of its nodes' image, for `portcullis status` (docs/adr/0070). */
import { z } from "zod";

export const imageAgeSchema = z.object({
    /** How the program selects the image: Canonical's, by default or not, or its own, by a search or by id. */
    source: z.enum(["ubuntu", "search", "id"]),
    /** How running nodes get a new image. The only node of a development cluster never does. */
    replacement: z.enum(["rolling", "manual", "never"]),
    /** When the declared image was created, as EC2 gives it. Empty if that is unknown. */
    declared: z.string(),
    /** The same for each other image that nodes still ran at the end of the deployment. */
    others: z.array(z.string()),
});
export type ImageAge = z.output<typeof imageAgeSchema>;
