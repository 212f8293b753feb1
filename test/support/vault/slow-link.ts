/** A TCP link on loopback that carries only so many bytes a second. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

/** @returns the link's URL, and its rate, which may be changed. The link keeps no process alive. */
export async function openSlowLink(target: string, bytesPerSecond: number) {
    const { protocol, hostname, port } = new URL(target);
    const link = { url: "", bytesPerSecond };
    let dueAt = 0;
    async function* throttle(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
        for await (const chunk of chunks) {
            dueAt = Math.max(dueAt, Date.now()) + (chunk.length / link.bytesPerSecond) * 1_000;
            if (dueAt > Date.now()) await sleep(dueAt - Date.now());
            yield chunk;
        }
    }
    const server = createServer({ allowHalfOpen: true }, (near) => {
        const far = connect({ port: Number(port), host: hostname, allowHalfOpen: true });
        pipeline(near, throttle, far, () => undefined);
        pipeline(far, throttle, near, () => undefined);
    });
    await once(server.listen(0, "127.0.0.1").unref(), "listening");
    // A TCP server's address is never a path.
    link.url = `${protocol}//127.0.0.1:${(server.address() as AddressInfo).port}`;
    return link;
}
