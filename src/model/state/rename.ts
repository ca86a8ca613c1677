// Applies the command that renames a node. The configuration refers to members by name, so it changes in the same entry.
import type { DataFolder } from '../data.ts';
import type { ClusterState } from './cluster-state.ts';
import type { CommandOf } from './command.ts';

type Settings = Readonly<Record<string, unknown>>;

export function renameNode(
  { nodes, settings }: ClusterState,
  { node: id, name }: CommandOf<'rename'>,
  version: number,
): Partial<ClusterState> | string {
  const node = Object.hasOwn(nodes, id) ? nodes[id] : undefined;
  if (!node) return 'unknown-node';
  if (Object.values(nodes).some(each => each.name === name)) return 'name-taken';
  const rekeyed = (table: unknown): Settings | undefined => {
    if (!Object.hasOwn(Object(table), node.name)) return undefined;
    const { [node.name]: value, ...others } = table as Settings;
    return { ...others, [name]: value };
  };
  const k3s = settings.k3s?.settings;
  const backup = settings.backup?.settings;
  const roles = rekeyed(k3s?.roles);
  const data = settings.data?.settings;
  const folders = (data?.folders ?? []) as readonly DataFolder[];
  const isOnNode = ({ served, source }: DataFolder) =>
    served !== undefined && source.startsWith(`${node.name}:`);
  const renamed = folders.map(each =>
    isOnNode(each) ? { ...each, source: name + each.source.slice(node.name.length) } : each,
  );
  const sections = Object.entries({
    members: rekeyed(settings.members?.settings),
    k3s: roles && { ...k3s, roles },
    backup: backup?.member === node.name ? { ...backup, member: name } : undefined,
    data: folders.some(isOnNode) ? { ...data, folders: renamed } : undefined,
  }).flatMap(([section, changed]) => (changed ? [[section, { version, settings: changed }]] : []));
  return {
    nodes: { ...nodes, [id]: { ...node, name, isRenamed: true } },
    settings: { ...settings, ...Object.fromEntries(sections) },
  };
}
