// How a person gets in: `clusterctl user sign-in`, and the lines that `user add` prints for her.
import { remotePort } from '../../api/limits.ts';
import { allListed, spanText } from '../../model/text.ts';
import { credentialFor } from '../credential.ts';
import { ipIn } from '../member-text.ts';
import { detailFormats, print } from '../output.ts';
import { configOf } from '../settings.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

export function addSignIn(user: Verb): void {
  user
    .verb('sign-in', 'Print a link that opens the web page as you. Run it in your own login.', detailFormats)
    .run(async session => {
      const reply = await session.client.createSignIn({
        credential: await credentialFor(session, 'sign-in'),
      });
      const networks = allListed((await configOf(session)).config.pageNetworks, 'or');
      const how =
        reply.lifeMs === 0
          ? 'Tailscale tells the page who you are.'
          : `It works once, for ${spanText(reply.lifeMs)}, and only from ${networks}.`;
      note(session.shell, `Open this link on your own computer. ${how}`);
      await print(session, reply, `${reply.link}\n`);
    });
}

/**
 * Prints what to send to a new user. None of it is a secret.
 * @param isInEffect whether all members were seen to use the change
 */
export async function welcome(session: Session, name: string, isInEffect: boolean): Promise<void> {
  const { client, shell, format } = session;
  const { users, access, pageNetworks } = (await configOf(session)).config;
  const canLogIn = users.some(each => each.name === name && each.sshKeys.length > 0);
  const login = access.find(({ account }) => account === name)?.who;
  if (!canLogIn)
    note(shell, `${name} cannot log in yet. Run "clusterctl user key ${name} FILE" to add an SSH key.`);
  if (format !== 'table' || !(canLogIn || login)) return;
  const { clusterName, address } = await client.getStatus();
  const page = `http://${address.replace(/\d+$/, String(remotePort))}`;
  const heading = isInEffect
    ? `Send ${name} these lines:`
    : `Once the settings are in effect, send ${name} these lines:`;
  const lines = [
    `You have the account ${name} on the cluster ${clusterName}.`,
    login && `Web page:  ${page}   (with Tailscale, as ${login})`,
    canLogIn && `Log in:    ssh ${name}@${ipIn(address)}`,
    canLogIn && !login && pageNetworks.length > 0 && 'Web page:  clusterctl user sign-in   (in your login)',
    canLogIn && 'Notebook:  clusterctl workspace start --jupyter   (in your login)',
    login ? `Guide:     ${page}/docs/first-jobs` : 'Guide:     /usr/share/doc/clusteros/first-jobs.md',
  ];
  shell.stdout.write(`\n${heading}\n\n${lines.flatMap(each => (each ? `  ${each}\n` : [])).join('')}`);
}
