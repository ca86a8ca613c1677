// Parses the YAML files that users write for the agent and for clusterctl.
import { type Document, LineCounter, parseDocument, visit } from 'yaml';

/**
 * Parses a YAML document. Keeps a number as a string if parsing would change how it is written. For example, rack 010 must not become
 * rack 10, and version 1.10 must not become 1.1.
 * @throws Error with the line and column if the text is not valid YAML
 */
export function yamlDocument(text: string, lineCounter = new LineCounter()): Document {
  const document = parseDocument(text, { prettyErrors: true, lineCounter });
  const [error] = document.errors;
  if (error) throw error;
  visit(document, {
    Scalar(_key, node) {
      if (typeof node.value === 'number' && node.source !== undefined && String(node.value) !== node.source)
        node.value = node.source;
    },
  });
  return document;
}

export const yamlValue = (text: string): unknown => yamlDocument(text).toJS();

/** Flattens the settings in node.yaml to dotted names: `{http: {bind: X}}` becomes `http.bind`. `tags` is not flattened. */
export function dottedSettings(value: unknown, prefix = ''): [string, unknown][] {
  if (value === null || value === undefined) return [];
  if (typeof value !== 'object' || Array.isArray(value) || prefix === 'tags') return [[prefix, value]];
  return Object.entries(value).flatMap(([key, inner]) =>
    dottedSettings(inner, prefix === '' ? key : `${prefix}.${key}`),
  );
}
