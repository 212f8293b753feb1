/** Keeps "A tunnel" of docs/reference/topics/vault-on-aws.md open while a step runs. */
import { killTree } from "../../tools/pulumi/processes";
import { pollUntil } from "../../tools/services/shared/poll";
import type { Project } from "./project";

const PORT = 18200;
export const TUNNEL_ADDRESS = `https://127.0.0.1:${PORT}`;

/** A session fails until a node has registered, and ends when it is idle, so it is started again and again. */
export async function withTunnel<T>(project: Project, cluster: string, work: () => Promise<T>): Promise<T> {
    const commands = `node=$(aws ec2 describe-instances --query "Reservations[].Instances[] | [?InstanceId != '$TERMINATED'] | [0].InstanceId" \\
            --filters Name=tag:portcullis:vault-cluster,Values=${cluster} Name=instance-state-name,Values=running)
        [ "$node" != None ] || { echo "No node is running."; sleep 5; exit 1; }
        aws ssm start-session --target "$node" --document-name AWS-StartPortForwardingSessionToRemoteHost \\
            --parameters "host=$VAULT_TLS_SERVER_NAME,portNumber=8200,localPortNumber=${PORT}"`;
    const session: { isOver: boolean; pid?: number; outcome?: string } = { isOver: false };
    const open = async (): Promise<boolean> => {
        if (!session.isOver)
            session.outcome = await project
                .run(commands, { onStart: (pid) => (session.pid = pid) })
                .catch(String);
        delete session.pid;
        return session.isOver;
    };
    const reopening = pollUntil("the step ends", 120 * 60_000, open, 3_000).catch(String);
    try {
        return await work();
    } catch (cause) {
        throw new Error(`The tunnel's last attempt that ended: ${session.outcome ?? "none"}`, { cause });
    } finally {
        session.isOver = true;
        if (session.pid !== undefined) killTree(session.pid);
        await reopening;
    }
}
