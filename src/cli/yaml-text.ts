// Writes YAML. output.ts loads this file and its library only when it needs them.
import { Document, visit } from 'yaml';
import { escapeBidiControls, withoutBidiControls } from '../model/text.ts';

export function stringify(value: unknown): string {
  const document = new Document(value);
  visit(document, {
    Scalar(_key, scalar) {
      const text = String(scalar.value);
      // YAML has escapes only in double quotes.
      if (withoutBidiControls(text) !== text) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return escapeBidiControls(document.toString());
}
