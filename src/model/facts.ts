// What a member says about its machine in its signed record. Pure.
import { z } from 'zod';
import { safeText } from './report-fields.ts';

/** Something that a member is able to do. Each controller detects its own. */
export const capabilities = [
  /** It ends its jobs and pods when it is fenced, and refuses the members that are. */
  'fence',
  /** It can keep a copy of the shared folders. */
  'home-storage',
  'k3s-node',
  /** It limits its logins, and has scratch space. */
  'logins',
  /** It will report at which site it is. */
  'measures-distance',
  /** It has MySQL, so it never gets the packages for the accounting. */
  'mysql',
  /** It tells the other members which user opens a connection. */
  'private-ports',
  'restic',
  'slurm-accounting',
  /** slurmd can limit jobs to the processors, the memory and the devices that they have asked for. */
  'slurm-cgroups',
  'slurm-controller',
  'slurm-worker',
] as const;
export type Capability = (typeof capabilities)[number];

export const gpuModelsMax = 8;
const count = z.int().min(0);

/** `model` is the driver's name, or PCI IDs such as `10de:20b0`. */
const gpuModel = z.object({ vendor: safeText, model: safeText, count, lacksDriver: z.boolean() });
export type GpuModel = z.infer<typeof gpuModel>;

/** A fact is absent if the member cannot read it. */
export const factsShape = z
  .object({
    /** As `uname -m` prints it. */
    arch: safeText,
    kernel: safeText,
    /** Such as `debian 13`. */
    os: safeText,
    /** As `hostname` prints it. It differs from the member's name after a rename. */
    hostName: safeText,
    /** A hash that identifies the hardware. */
    machineId: safeText,
    /** The interface of the default route. */
    link: z.enum(['wired', 'wireless']).optional().catch(undefined),
    /** Logical processors, as `nproc` counts them, without the `spareThreads`. */
    cores: count,
    /** Threads that SLURM cannot use, because only some of the cores have them. */
    spareThreads: count,
    threadsPerCore: count,
    memoryMib: count,
    gpuCount: count,
    /** The first few models. */
    gpus: z.array(gpuModel).max(gpuModelsMax),
    /** The installed software, by the name of its integration. */
    versions: z.object({ slurm: safeText, k3s: safeText }).partial(),
    /** The UID of the account `slurm`. */
    slurmUid: count,
    /** The highest UID or GID that this or an earlier cluster of the machine has given out. */
    lastKnownId: count,
    /** Tailscale's stable ID of the device. */
    tailnetDevice: safeText,
    /** The last result of src/controllers/sites from before the agent started: the ID of a landmark, or empty. */
    near: safeText,
  })
  .partial();
export type Facts = Readonly<z.infer<typeof factsShape>>;
