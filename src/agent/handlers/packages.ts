// Lists, adds and removes the packages that members install.
import { isDeepStrictEqual } from 'node:util';
import type { ClusterConfig } from '../../model/config.ts';
import type { Tags } from '../../model/members.ts';
import type { Handler } from '../request/handler.ts';
import { notFound } from '../request/refusal.ts';
import { changeConfig, presentConfig } from './config.ts';

export const listPackages: Handler<'ListPackages'> = async ({ agent }) => ({
  packages: presentConfig(agent.state).packages,
});

export function withPackages(
  config: ClusterConfig,
  names: readonly string[],
  tags: Tags = {},
): ClusterConfig {
  const isNew = (name: string) =>
    !config.packages.some(each => each.name === name && isDeepStrictEqual(each.tags, tags));
  return {
    ...config,
    packages: [...config.packages, ...[...new Set(names)].filter(isNew).map(name => ({ name, tags }))],
  };
}

export const addPackages: Handler<'AddPackages'> = (admin, { names, tags, dryRun }) =>
  changeConfig(admin, config => withPackages(config, names, tags), { dryRun });

export const removePackages: Handler<'RemovePackages'> = (admin, { names, tags, ...options }) => {
  const isMeant = (each: ClusterConfig['packages'][number]) =>
    names.includes(each.name) && (Object.keys(tags).length === 0 || isDeepStrictEqual(each.tags, tags));
  const edit = (config: ClusterConfig) => {
    const unknown = names.find(name => !config.packages.some(each => each.name === name && isMeant(each)));
    if (unknown !== undefined) throw notFound('no-such-package', `${unknown} is not on the list`);
    return { ...config, packages: config.packages.filter(each => !isMeant(each)) };
  };
  return changeConfig(admin, edit, options);
};
