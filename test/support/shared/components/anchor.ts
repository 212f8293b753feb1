/** Names the child that protects a component. States store this name, and Pulumi's refusal quotes it. */

export function getAnchorName(component: string): string {
    return `${component}-is-protected: to remove it, first deploy it with deletionProtection: false`;
}
