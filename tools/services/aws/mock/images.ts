/** Gives the AWS mock public images of Canonical's. Moto only knows the images of the caller's own account. */
import { editResponse, type Handlers } from "./calls";
import { registerImage } from "./network";

export const CANONICAL = "099720109477";
const OWN_ACCOUNT = "123456789012";

/** Publishes an x86 server image of a release such as "noble-24.04", and returns its id. */
export function publishUbuntu(
    url: string,
    release: string,
    serial: string,
    region?: string,
): Promise<string> {
    return registerImage(url, `ubuntu/images/hvm-ssd-gp3/ubuntu-${release}-amd64-server-${serial}`, region);
}

/** Shows Canonical as the owner of every image whose name begins with "ubuntu". */
export function createImageHandlers(): Handlers {
    return {
        async "ec2:DescribeImages"({ form }, next) {
            const isForCanonical = form["Owner.1"] === CANONICAL;
            const response = await next(isForCanonical ? { ...form, "Owner.1": OWN_ACCOUNT } : undefined);
            return editResponse(response, (text) => {
                // Each image has one name and one owner, in whichever order moto writes its elements.
                const names = [...text.matchAll(/<name>([^<]*)<\/name>|<name ?\/>/g)].map(([, name]) => name);
                let index = 0;
                return text.replace(/(?<=<imageOwnerId>)[^<]*/g, (owner) =>
                    names[index++]?.startsWith("ubuntu") === true ? CANONICAL : owner,
                );
            });
        },
    };
}
