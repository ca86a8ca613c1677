// Shows what a command is going to do to people's files.
import type { FilePlan__Output } from '../api/gen/clusteros/v1/FilePlan.ts';
import type { Place__Output } from '../api/gen/clusteros/v1/Place.ts';
import { countText, sizeText } from '../model/text.ts';
import { agrees, plain, type Shell } from './shell.ts';

type Place = Pick<Place__Output, 'member' | 'path' | 'effect' | 'files' | 'bytes' | 'isComplete'>;
type Plan = Pick<FilePlan__Output, 'target' | 'roomBytes'> & { readonly places: readonly Place[] };

const effects: Readonly<Record<string, string>> = {
  move: 'will move',
  copy: 'will be copied',
  restore: 'will be restored',
  reown: 'will get the new ID',
  keep: 'will keep the old ID, which may be given to somebody else',
  skip: 'may stay behind, because their paths are too long',
};

export const placeName = ({ member, path }: Place) => (member === '' ? path : `${member}:${path}`);

function amountText({ files, bytes, isComplete }: Place): string {
  if (files === 0 && bytes > 0) return sizeText(bytes);
  if (files === 0 && !isComplete) return 'files that could not be counted';
  return `${isComplete ? '' : 'at least '}${countText(files, 'file')} (${sizeText(bytes)})`;
}

/** One line for each place, and one for the target. */
export function planLines(plan: Plan | null | undefined): readonly string[] {
  const { places = [], target = '', roomBytes } = plan ?? {};
  const room = roomBytes === undefined ? 'unknown, because it did not answer' : sizeText(roomBytes);
  return [
    ...places.map(each => `${placeName(each)}: ${amountText(each)} ${effects[each.effect] ?? each.effect}`),
    ...(target === '' ? [] : [`room in ${target}: ${room}`]),
  ].map(plain);
}

/** Asks about each place whose files have the old ID, but may be somebody else's. Resolves with those that are to change too. */
export async function placesToReown(
  shell: Shell,
  places: readonly Place[],
  name: string,
): Promise<readonly Place[]> {
  const chosen: Place[] = [];
  // Nobody can answer for a place in which no file has been seen.
  for (const place of places.filter(({ effect, files }) => effect === 'keep' && files > 0))
    if (await agrees(shell, `Do the ${amountText(place)} in ${placeName(place)} belong to ${name}?`))
      chosen.push(place);
  return chosen;
}
