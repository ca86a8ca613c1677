// Lists, adds and removes users.

import { status } from '@grpc/grpc-js';
import type { User } from '../../api/gen/clusteros/v1/User.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { changeConfig, presentConfig } from './config.ts';
import type { Handler } from './handler.ts';
import { notFound, Refusal } from './refusal.ts';

export const listUsers: Handler<'ListUsers'> = async ({ agent }) => ({
  users: presentConfig(agent.state).users as User[],
});

export const addUser: Handler<'AddUser'> = (admin, { user, dryRun }) => {
  // proto-loader adds a field such as `_uid` for each optional field that is set.
  const added = Object.fromEntries(Object.entries(user ?? {}).filter(([key]) => !key.startsWith('_')));
  const edit = (config: ClusterConfig) => {
    if (config.users.some(({ name }) => name === user?.name))
      throw new Refusal(
        status.ALREADY_EXISTS,
        'user-exists',
        `user ${user?.name} already exists: run "clusterctl user list"`,
      );
    return { ...config, users: [...config.users, added] };
  };
  return changeConfig(admin, edit, { dryRun });
};

export const removeUser: Handler<'RemoveUser'> = (admin, { name, ...options }) => {
  const edit = (config: ClusterConfig) => {
    if (!config.users.some(each => each.name === name))
      throw notFound('no-such-user', `user ${name} not found`);
    const projects = config.projects.map(each => ({
      ...each,
      members: each.members.filter(member => member !== name),
    }));
    return { ...config, projects, users: config.users.filter(each => each.name !== name) };
  };
  return changeConfig(admin, edit, options);
};
