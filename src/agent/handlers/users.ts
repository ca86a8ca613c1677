// Lists, adds and removes users, and signs them in to the page.

import { status } from '@grpc/grpc-js';
import type { User } from '../../api/gen/clusteros/v1/User.ts';
import { remotePort } from '../../api/limits.ts';
import { type AccessEntry, isPersonal, isSameLogin } from '../../model/access.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { hasExpired, removedUsers, settingsIn } from '../../model/users.ts';
import { addressOf } from '../address.ts';
import { codeLifeMs } from '../identity/sign-ins.ts';
import type { Handler } from '../request/handler.ts';
import { denied, invalid, notFound, Refusal, rejected } from '../request/refusal.ts';
import { signerOf } from '../request/signer.ts';
import { planAdoption } from './adoption.ts';
import { changeConfig, presentConfig } from './config.ts';

export const listUsers: Handler<'ListUsers'> = async ({ agent }) => ({
  users: presentConfig(agent.state).users as User[],
});

/** Returns the access list in which `login` may use the page as `account`. Keeps a role that she has. @throws Refusal */
function withLogin(entries: readonly AccessEntry[], login: string, account: string): readonly AccessEntry[] {
  if (login === '') return entries;
  if (!isPersonal({ who: login }))
    throw invalid('bad-request', `${login} is not one person: use a Tailscale login such as ada@example.com`);
  const known = entries.find(({ who }) => isSameLogin(who, login));
  if (known?.account && known.account !== account)
    throw rejected(
      'login-taken',
      `${login} already has the account ${known.account}: first run "clusterctl user access revoke ${login}"`,
    );
  return [...entries.filter(each => each !== known), { who: login, role: known?.role ?? 'viewer', account }];
}

export const addUser: Handler<'AddUser'> = async (admin, { user, tailscaleLogin, ...options }) => {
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
    // A file may have removed an earlier user of this name, and kept her entry. It must not count again for another person.
    const wasRemoved = removedUsers(settingsIn(admin.agent.state)).some(each => each.name === name);
    const entries = config.access.filter(each => !(wasRemoved && isPersonal(each) && each.account === name));
    return {
      ...config,
      lastId: Math.max(config.lastId, lastId),
      users: [...config.users, { ...added, ...fields }],
      access: withLogin(entries, tailscaleLogin, name),
    };
  };
  return await changeConfig(admin, edit, { ...options, besides, reinstate: [name] });
};

export const removeUser: Handler<'RemoveUser'> = (admin, { name, ...options }) => {
  const edit = (config: ClusterConfig) => {
    if (!config.users.some(each => each.name === name))
      throw notFound('no-such-user', `user ${name} not found`);
    const projects = config.projects.map(each => ({
      ...each,
      members: each.members.filter(member => member !== name),
    }));
    // The next user of this name may be another person.
    const access = config.access.filter(({ account }) => account !== name);
    return { ...config, projects, access, users: config.users.filter(each => each.name !== name) };
  };
  return changeConfig(admin, edit, options);
};

export const createSignIn: Handler<'CreateSignIn'> = async (admin, { credential }) => {
  const { agent, host, signIns } = admin;
  if (credential === '')
    throw denied('only a user can sign in: run the command in your own login, without sudo');
  const uid = await signerOf(host, credential, 'sign-in');
  const { access, pageNetworks } = presentConfig(agent.state);
  const user = settingsIn(agent.state).users.find(each => each.uid === uid);
  if (!user)
    throw denied('your account is only on this machine: ask an administrator to run "clusterctl user add"');
  if (hasExpired(user, agent.wallMs))
    throw denied(`the account ${user.name} has expired: ask an administrator`);
  const page = `http://${addressOf(agent.view().self.ip, remotePort)}/`;
  const hasTailnet = admin.tailnetTag !== undefined;
  const isKnownToTailscale =
    hasTailnet && access.some(each => isPersonal(each) && each.account === user.name);
  if (isKnownToTailscale) return { link: page, lifeMs: 0 };
  if (pageNetworks.length > 0)
    return {
      link: `${page}#/sign-in?user=${user.name}&code=${signIns.createCode(user)}`,
      lifeMs: codeLifeMs,
    };
  const fix = hasTailnet ? `grant YOUR_LOGIN viewer --account ${user.name}` : 'allow NETWORK';
  throw rejected(
    'page-closed',
    `nobody has given your computer access to the web page yet. Send this message to the person who set up the cluster, who can run "clusterctl user access ${fix}"`,
  );
};
