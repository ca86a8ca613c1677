// How the protobuf files become JavaScript values. `npm run gen` uses the same rules for the types.
export const options = {
  keepCase: false,
  longs: Number,
  enums: String,
  defaults: true,
  oneofs: true,
} as const;

/** In TypeScript, an enum value is the model's own word: `OPERATION_KIND_MOVE_DISK` is `move-disk`, and the unspecified value is empty. */
export function wordOf(enumName: string, value: string): string {
  const word = value.slice(enumName.replace(/[A-Z]/g, '_$&').length);
  return word === 'UNSPECIFIED' ? '' : word.toLowerCase().replaceAll('_', '-');
}
