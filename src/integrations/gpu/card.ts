// Describes a GPU, and names it for SLURM. Pure.
import { problemText } from '../../model/problems/catalogue.ts';

export interface Card {
  readonly vendor: 'nvidia' | 'amd';
  /** PCI address, such as `0000:3b:00.0`; empty if unknown. */
  readonly bus: string;
  /** Name from the driver, or the PCI IDs; empty if unknown. */
  readonly model: string;
  /** Device file; empty if there is none. */
  readonly file: string;
  /** The measurements are undefined if the card does not report them. A card that uses the machine's memory reports no memory. */
  readonly memoryMib?: number | undefined;
  readonly usedMib?: number | undefined;
  readonly busyPercent?: number | undefined;
  readonly celsius?: number | undefined;
  readonly isIntegrated?: boolean;
  /** Set if the card is divided into MIG instances. A job could not use it as a whole. */
  readonly isDivided?: boolean;
  /** Who computes on the card outside of jobs and pods, or did so a moment ago. */
  readonly outsider?: string | undefined;
  /** Why the card does not work, and the fix; undefined if it works. The same problem must produce the same text. */
  readonly problem: string | undefined;
}

/** Parses a measurement; undefined for texts such as `[N/A]`. */
export const measured = (text = '', divisor = 1) =>
  /^\d/.test(text) ? Math.round(Number.parseFloat(text) / divisor) : undefined;

const decoration =
  /\b(nvidia|amd|geforce|tesla|quadro|radeon|instinct|generation|blackwell|workstation|server|edition|graphics|device|laptop|gpu|with|design|max-q|sxm\d?|pcie|nvl|oam|hbm\w+|\d+ ?gb|tm|rtx(?= a\d))\b/g;

/** The model as a GRES type: `NVIDIA RTX A6000` is `a6000`, and `NVIDIA GeForce RTX 3080 Ti` is `rtx3080ti`. */
function shortName({ model, vendor }: Card): string {
  const name = model
    .toLowerCase()
    .replace(/^(10de|1002):/, vendor)
    .replace(decoration, '')
    .replace(/[^a-z0-9]/g, '')
    .slice(0, 32);
  // SLURM would read `780m` as a count.
  return /^[a-z]/.test(name) ? name : `${vendor}${name}`;
}

/** The GRES type of a card. If a machine has one model in two sizes, the type includes the size. */
export function typeOf(card: Card, all: readonly Card[]): string {
  const gib = ({ memoryMib = 0 }: Card) => Math.round(memoryMib / 1024);
  // ECC takes a sixteenth of the memory on some cards.
  const hasTwin = all.some(
    each =>
      shortName(each) === shortName(card) && gib(each) > 0 && Math.abs(gib(each) - gib(card)) > gib(card) / 8,
  );
  return hasTwin ? `${shortName(card)}_${gib(card)}gb` : shortName(card);
}

/** Features such as `gpu_24gb`. A feature holds for every card, because SLURM may give a job any of them. */
export function memoryFeatures(cards: readonly Card[]): readonly string[] {
  const leastMib = cards.length === 0 ? 0 : Math.min(...cards.map(({ memoryMib = 0 }) => memoryMib));
  // A "16 GB" Tesla T4 reports 15,360 MiB.
  return [4, 8, 12, 16, 20, 24, 32, 40, 48, 64, 80, 96, 140]
    .filter(gb => leastMib >= 0.93 * gb * 1024)
    .map(gb => `gpu_${gb}gb`);
}

/** Why ClusterOS does not offer a card; undefined if it does. */
export function whyWithheld(card: Card, offersIntegrated = false): string | undefined {
  if (card.isIntegrated && !offersIntegrated) return problemText('gpu-integrated');
  if (card.problem === undefined && card.isDivided) return problemText('mig-on');
  return card.problem;
}
