// Converts between the configuration and its YAML document, and finds the line of a mistake.
import { isMap, isNode, isScalar, isSeq, LineCounter, stringify } from 'yaml';
import { yamlDocument } from '../../api/yaml-value.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { configSchema, configShape } from '../../model/config.ts';
import type { Refused } from '../../model/schema.ts';
import { firstIssue } from '../../model/schema.ts';
import { invalid, type Refusal } from '../request/refusal.ts';

const header = '# yaml-language-server: $schema=/usr/share/doc/clusteros/config.schema.json\n';

export function configText(config: ClusterConfig): string {
  const packages = config.packages.map(each => (Object.keys(each.tags).length === 0 ? each.name : each));
  // Other programs may still read YAML 1.1, in which a bare "off" is false.
  return (
    header +
    stringify({ ...config, packages }, { lineWidth: 0, compat: 'yaml-1.1', aliasDuplicateObjects: false })
  );
}

interface SchemaNode {
  readonly properties?: Readonly<Record<PropertyKey, SchemaNode>>;
  readonly additionalProperties?: SchemaNode;
  readonly items?: SchemaNode;
  readonly anyOf?: readonly SchemaNode[];
}

/** The settings that may appear in the object at `path`. */
function namesAt(path: readonly PropertyKey[]): readonly string[] {
  let node: SchemaNode | undefined = configSchema() as SchemaNode;
  for (const key of path) {
    node = node?.properties?.[key] ?? node?.items ?? node?.additionalProperties;
    node = node?.anyOf?.at(-1) ?? node;
  }
  return Object.keys(node?.properties ?? {});
}

/** Creates the error for a mistake in a document. */
export type Blame = (mistake: Refused) => Refusal;

const blameAt = (where: string, { refused, path = [] }: Refused) =>
  invalid('bad-settings', `${where}${path.length > 0 ? `${path.join('.')}: ` : ''}${refused}`);

/** For a document that no person has written, in which a position would mean nothing. */
export const blameField: Blame = ({ refused, path = [] }) => {
  const field = path.findLast(each => typeof each === 'string');
  return blameAt('invalid settings: ', { refused, path: field ? [field] : [] });
};

/** Validates a document, and fills in the defaults. @throws Refusal */
export function configFrom(value: unknown, blame: Blame): ClusterConfig {
  const { data, error } = configShape.safeParse(value);
  if (!data) throw blame(firstIssue(error, namesAt));
  return data;
}

/** @param fileName for the errors; empty if the text is not from a file @throws Refusal */
export function readConfig(
  text: string,
  fileName: string,
): { readonly config: ClusterConfig; readonly given: unknown; readonly blame: Blame } {
  const lineCounter = new LineCounter();
  let read: { readonly root: unknown; readonly value: unknown };
  try {
    const document = yamlDocument(text, lineCounter);
    read = { root: document.contents, value: document.toJS() };
  } catch (error) {
    const { message, linePos } = error as Error & { linePos?: readonly { line: number }[] };
    throw blameAt(`${fileName}:${linePos?.[0]?.line ?? 1}: `, {
      refused: `invalid YAML: ${message.split(/ at line |\n/)[0]}`,
    });
  }
  const { root, value } = read;
  const blame: Blame =
    fileName === ''
      ? blameField
      : mistake =>
          blameAt(`${fileName}:${lineCounter.linePos(offsetOf(root, mistake.path ?? [])).line}: `, mistake);
  // A failed download or pipe must not reset the cluster.
  if (value === null) throw blame({ refused: 'the document is empty: write {} to get the defaults' });
  // "users:" with nothing below it is null.
  const given = isMap(root)
    ? Object.fromEntries(Object.entries(Object(value)).filter(([, each]) => each !== null))
    : value;
  return { config: configFrom(given, blame), given, blame };
}

/** Where the value at `path` begins, or else the nearest thing that contains it. */
function offsetOf(node: unknown, [key, ...rest]: readonly PropertyKey[], outer = 0): number {
  const pair = isMap(node)
    ? node.items.find(each => isScalar(each.key) && String(each.key.value) === key)
    : undefined;
  const item = isSeq(node) && typeof key === 'number' ? node.items[key] : undefined;
  const start = pair?.key ?? item;
  return isNode(start) ? offsetOf(pair?.value ?? item, rest, start.range?.[0] ?? outer) : outer;
}
