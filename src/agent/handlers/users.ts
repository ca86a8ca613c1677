// Lists, adds and removes users.

import { status } from '@grpc/grpc-js';
import type { User } from '../../api/gen/clusteros/v1/User.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { Handler } from '../request/handler.ts';
import { notFound, Refusal } from '../request/refusal.ts';
import { planAdoption } from './adoption.ts';
import { changeConfig, presentConfig } from './config.ts';

export const listUsers: Handler<'ListUsers'> = async ({ agent }) => ({
  users: presentConfig(agent.state).users as User[],
});

export const addUser: Handler<'AddUser'> = async (admin, { user, ...options }) => {
  const { name = '', sshKeys = [], uid, home } = user ?? {};
  const refuseIfKnown = (config: ClusterConfig) => {
    if (config.users.some(each => each.name === name))
      throw new Refusal(
        status.ALREADY_EXISTS,
        'user-exists',
        `user ${name} already exists: run "clusterctl user list"`,
      );
  };
  refuseIfKnown(presentConfig(admin.agent.state));
  const { fields, lastId, ...besides } = await planAdoption(admin, { name, sshKeys, uid, home });
  // proto-loader adds a field such as `_uid` for each optional field that is set.
  const added = Object.fromEntries(Object.entries(user ?? {}).filter(([key]) => !key.startsWith('_')));
  if (user?.renumberIn.length === 0) delete added.renumberIn;
  const edit = (config: ClusterConfig) => {
    refuseIfKnown(config);
    return {
      ...config,
      lastId: Math.max(config.lastId, lastId),
      users: [...config.users, { ...added, ...fields }],
    };
  };
  return await changeConfig(admin, edit, { ...options, besides });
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
