// Finds the argument in "user add --ssh-key ada.pub dana", which an option with several values would otherwise take as one more. Pure.

/**
 * Returns the positions in `words` of the values that are really the command's missing arguments. They are the last ones of the only list
 * that can spare them. Empty if no list can, or if several can, because a guess could change the wrong user.
 * @param takesList whether a word is an option with several values
 */
export function swallowedArguments(
  words: readonly string[],
  missing: number,
  takesList: (word: string) => boolean,
): readonly number[] {
  // A dash alone means standard input.
  const isOption = (word: string) => /^-./.test(word);
  const lists = [...words.keys()]
    .filter(at => takesList(words[at] ?? ''))
    .map(at => {
      const next = words.findIndex((word, later) => later > at && isOption(word));
      return [...words.keys()].slice(at + 1, next < 0 ? undefined : next);
    });
  const [only, another] = lists.filter(values => values.length > missing);
  return only && !another ? only.slice(-missing) : [];
}
