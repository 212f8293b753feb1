/** Words what a deployment of an OfflineAuthority leaves to do: hand-overs, replaced keys, and the steps to a new root. */
import { findHandover } from "../../../../provider/pki/history/handover";
import {
    isAccepted,
    isListed,
    listKnownCertificates,
    type KnownCertificate,
    type TrustView,
} from "../../../../provider/pki/history/known-certificates";
import {
    formatHandoverStep,
    formatKeyEnding,
    formatRevokeCommands,
    formatRootDrop,
    formatRootMove,
} from "../../../../provider/pki/history/steps";
import { joinChain, type ChainHistory } from "../../../../provider/pki/replaced-chains";
import { formatTime } from "../../../../provider/pki/x509/chain";
import {
    formatCertificate,
    hasSameKey,
    includesCertificate,
    isSameAuthority,
    parseBundle,
} from "../../../../provider/pki/x509/issuance";
import type { DeclaredTrust } from "./declared-trust";
import type { DeployedTrust } from "./deployed-trust";
import {
    chooseWording,
    nameArgument,
    nameOutput,
    quoteArgument,
} from "../../../../provider/shared/text/naming";

export interface PlannedChange {
    readonly declared: DeclaredTrust;
    readonly deployed: DeployedTrust;
    /** The component's chains after this deployment. */
    readonly history: ChainHistory;
    readonly now: Date;
}

export function listNotices(
    change: PlannedChange,
): Readonly<Record<"notes" | "warnings", readonly string[]>> {
    const { declared, deployed, history, now } = change;
    const view = { ...declared, known: listKnownCertificates([history, ...deployed.otherHistories]) };
    const working = view.known.filter((item) => item.certificate.notAfter > now && isAccepted(item, view));
    return {
        notes: [
            ...describeHandover(change),
            ...describeReplacedKeys(change, working, view),
            ...describeRoots(change, view),
        ],
        warnings: [...describeRevokedKeys(change, working, view), ...describeForgotten(change)],
    };
}

/** The history is stored with the certificates, so it goes when the last of them does. */
function describeForgotten({ declared, deployed, now }: PlannedChange): readonly string[] {
    if (declared.chain.length > 0 || deployed.history === undefined) return [];
    const names = listKnownCertificates([deployed.history])
        .filter(
            ({ certificate, isCurrent }) =>
                !isCurrent && certificate.notAfter > now && !isListed(certificate, deployed.lists),
        )
        .map(
            ({ tier, certificate }) =>
                `${tier} ${certificate.serialNumber} (until ${formatTime(certificate.notAfter)})`,
        );
    if (names.length === 0) return [];
    return [
        `Without ${nameArgument("signed")}, the stack forgets these earlier certificates, even if you restore it later: ${names.join(", ")}. To keep them listed, leave ${nameArgument("signed.root")} in place. Otherwise note their serial numbers, which you need to revoke them.`,
    ];
}

function describeHandover({ declared, deployed, history, now }: PlannedChange): readonly string[] {
    const handover = findHandover(history, declared.inUse);
    if (
        handover === undefined ||
        joinChain(history.certificates) === joinChain(deployed.history?.certificates ?? {})
    )
        return [];
    const ends = handover.ends.filter((end) => end > now).map((end) => end.getTime());
    const deadline =
        ends.length === 0
            ? "at once: the earlier one has expired"
            : `by ${formatTime(new Date(Math.min(...ends)))}, when the earlier one expires`;
    const step = deployed.isServedByCluster
        ? chooseWording(
              `The nodes of a VaultCluster that takes the output ${quoteArgument("tls")} load it within ten minutes of the deployment. Give it to any other server yourself.`,
              "The nodes load it within ten minutes of the deployment.",
          )
        : formatHandoverStep(handover.serialNumber);
    return [`The server must get its new certificate chain ${deadline}. ${step}`];
}

function describeReplacedKeys(
    { declared, deployed }: PlannedChange,
    working: readonly KnownCertificate[],
    view: TrustView,
): readonly string[] {
    const before = parseBundle(joinChain(deployed.history?.certificates ?? {}));
    return working
        .filter(({ tier, certificate }) => tier !== "root" && includesCertificate(before, certificate))
        .filter(({ certificate }) => !declared.chain.some((other) => hasSameKey(other, certificate)))
        .map((item) => {
            // VaultPki may move in this same deployment, so it is not known yet for how long its leaves need the key.
            const step = item.isCurrent
                ? "`portcullis status` shows how to revoke it, once VaultPki has the new chain too."
                : formatKeyEnding(item, view);
            return `The ${item.tier}'s replaced key still works, until ${formatTime(item.certificate.notAfter)}. ${step}`;
        });
}

/** Names the certificates that keep the key of a revoked one working. */
function describeRevokedKeys(
    { declared, deployed }: PlannedChange,
    working: readonly KnownCertificate[],
    view: TrustView,
): readonly string[] {
    const before = parseBundle(joinChain(deployed.history?.certificates ?? {}));
    const added = declared.chain.filter((certificate) => !includesCertificate(before, certificate));
    const warnings = view.known
        .filter(({ certificate }) => isListed(certificate, view.lists))
        .flatMap(({ certificate, tier }) => {
            const others = working.filter((other) => hasSameKey(other.certificate, certificate));
            if (others.length === 0) return [];
            const revoke = `run ${formatRevokeCommands(others, view)}, and deploy the CRL.`;
            const current = others.find(({ isCurrent }) => isCurrent);
            if (current === undefined)
                return `A certificate of the ${tier} is revoked, but its key still works with ${others.length === 1 ? "another one" : `${others.length} others`}. To revoke the key, ${revoke}`;
            // Revoking a certificate after its renewal is fine, so this is only printed for the change itself.
            const isNew =
                !isListed(certificate, deployed.settled.lists) ||
                includesCertificate(added, current.certificate);
            return isNew
                ? `${formatCertificate(current.certificate)} has the key of a revoked certificate. If that key has leaked, raise ${quoteArgument("generation")}, sign the new CSR, ${revoke}`
                : [];
        });
    return [...new Set(warnings)];
}

/** A run cannot know that it will finish, so it only names the step after those of earlier runs. */
function describeRoots({ declared, deployed }: PlannedChange, { known }: TrustView): readonly string[] {
    const { latest, isFinished } = deployed.settled;
    if (latest === undefined && deployed.history?.certificates.root === undefined) return [];
    const before = latest === undefined ? deployed.roots : parseBundle(latest.roots);
    const identify = (roots: DeclaredTrust["roots"]): string =>
        roots.map(({ x509 }) => x509.fingerprint256).join();
    if (identify(before) !== identify(declared.roots)) {
        const added = declared.roots.filter((root) => !includesCertificate(before, root));
        const deadline =
            before[0] === undefined ? "" : `, and by ${formatTime(before[0].notAfter)} at the latest`;
        return [
            ...added.map(
                (root) =>
                    `Every client must get the root ${formatCertificate(root)} from the output ${nameOutput("roots")} before a server presents a chain that leads to it${deadline}.`,
            ),
            "This change of roots is only complete once `pulumi up` has finished without an error, and without `--target` or `--exclude`. Run `pulumi preview` after that, to see what is left to do.",
        ];
    }
    if (!isFinished) return ["An earlier change of roots or CRLs has not finished. This update repeats it."];
    return parseBundle(declared.otherRoots).map((root) => {
        const former = known.find(
            ({ certificate, inUseUntil }) => inUseUntil !== "" && isSameAuthority(certificate, root),
        );
        const isNext = declared.root !== undefined && root.notAfter >= declared.root.notAfter;
        const otherStep = isNext
            ? formatRootMove()
            : `Remove it from ${nameArgument("trustedRoots")} once nothing depends on it.`;
        return `The root ${formatCertificate(root)} is trusted too. For the next step: ${former === undefined ? otherStep : formatRootDrop(former.inUseUntil)}`;
    });
}
