/** Derives a node's EBS volumes from those of its image. */
import type { GetAmiResult } from "@pulumi/aws/ec2/getAmi";

export interface Volume {
    readonly deviceName: string;
    /** In GiB. */
    readonly volumeSize: number;
    /** Default: the type in the image. */
    readonly volumeType?: "gp3";
}

/** Mocks may leave the mappings out. */
type Image = Pick<GetAmiResult, "rootDeviceName"> & Partial<Pick<GetAmiResult, "blockDeviceMappings">>;

/**
 * Lists every volume that an instance of the image gets, the root first. One that the launch template left out would
 * keep the image's encryption, and EC2 launches no instance with a volume that is smaller than its snapshot.
 */
export function listVolumes({ rootDeviceName, blockDeviceMappings = [] }: Image, rootSize: number): Volume[] {
    // Instance stores and suppressed devices have no size. The provider documents both spellings of the key.
    const volumes = blockDeviceMappings
        .map(({ deviceName, ebs }: { deviceName: string; ebs?: Partial<Record<string, string>> }) => ({
            deviceName,
            volumeSize: Number(ebs?.volume_size ?? ebs?.volumeSize ?? 0),
        }))
        .filter(({ volumeSize }) => volumeSize > 0);
    const root = volumes.find(({ deviceName }) => deviceName === rootDeviceName);
    return [
        {
            deviceName: rootDeviceName,
            volumeSize: Math.max(rootSize, root?.volumeSize ?? 0),
            volumeType: "gp3",
        },
        // The provider returns a set, whose order must not change the template.
        ...volumes.filter((volume) => volume !== root).sort((a, b) => (a.deviceName < b.deviceName ? -1 : 1)),
    ];
}
