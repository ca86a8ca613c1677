// `clusterctl key tailnet`: creates Tailscale auth keys for new machines, using OAuth client credentials that are stored in the cluster.
// Secrets are read from files because command-line arguments are visible to other users.
import { spanText } from '../../model/text.ts';
import { usageError } from '../exit.ts';
import { readInput } from '../files.ts';
import { detailFormats, print } from '../output.ts';
import { confirm, hint, note } from '../shell.ts';
import { durationFrom, type Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl key tailnet keep-client --id kXYZ --secret-file client.secret   # once, on any machine of the cluster
  clusterctl key tailnet create --ttl 15m                                    # for each new machine
`;

export function addTailnetKey(program: Verb): void {
  const keys = program
    .command('tailnet')
    .description(
      'Create Tailscale auth keys for new machines, using an OAuth client that is stored in the cluster.',
    )
    .addHelpText('before', examples);
  addCreate(keys);
  keys
    .verb(
      'keep-client',
      'Store a Tailscale OAuth client in the cluster. The client needs the auth_keys scope.',
      ['table'],
    )
    .requiredOption('--id <ID>', 'ID of the OAuth client')
    .requiredOption('--secret-file <FILE>', 'file with the client secret, or - for standard input')
    .option('--tags <TAGS>', 'tags for machines that join with keys from this client', 'tag:cluster')
    .option(
      '--api-url <URL>',
      'URL of the API, if you run your own control server (default: the Tailscale API)',
      '',
    )
    .run(async ({ client, shell }, { id, secretFile, tags, apiUrl }) => {
      if (id === '') throw usageError('--id is empty', 'use the ID of the OAuth client');
      const secret = (await readInput(secretFile)).toString().trim();
      if (!/^\S+$/.test(secret))
        throw usageError(
          `${secretFile} does not contain a client secret`,
          'the file must contain only the secret, such as tskey-client-...',
        );
      await client.keepTailnetClient({ id, secret, tags: listOf(tags), apiUrl });
      note(
        shell,
        `Stored the OAuth client ${id} in encrypted form. Machines that join with its auth keys will be tagged ${tags}.`,
      );
      hint(
        shell,
        'machines no longer need their own copy of the client secret. Remove it from /etc/clusteros/tailscale.env on each machine',
      );
    });
  keys
    .verb('forget-client', 'Delete the stored OAuth client from the cluster.', ['table'])
    .option('--yes', 'do not ask for confirmation', false)
    .run(async ({ client, shell }, { yes }) => {
      const what =
        'This will delete the stored OAuth client. The cluster will no longer be able to create auth keys for new machines.';
      await confirm(shell, what, 'forget', yes);
      await client.keepTailnetClient({ id: '' });
      note(
        shell,
        'Deleted the OAuth client from the cluster. The client is still valid. If you no longer need it, revoke it in the Tailscale admin console.',
      );
    });
}

function addCreate(keys: Verb): void {
  keys
    .verb(
      'create',
      'Create a single-use auth key for one new machine. The key is printed only once.',
      detailFormats,
    )
    .option('--ttl <DURATION>', 'lifetime of the key', '15m')
    .option(
      '--tags <TAGS>',
      "tags for the new machine, such as tag:cluster,tag:gpu (default: the OAuth client's tags)",
      '',
    )
    .option('--description <TEXT>', 'description in the Tailscale admin console', 'clusteros new machine')
    .run(async (session, { ttl, tags, description }) => {
      const { client, shell } = session;
      const lifeMs = durationFrom('--ttl', ttl);
      const lifeS = Math.ceil(lifeMs / 1000);
      const reply = await client.createTailnetKey({ lifeS, tags: listOf(tags), description });
      await print(session, reply, `${reply.key}\n`);
      note(
        shell,
        `This key lets one machine join the tailnet, and expires in ${spanText(lifeMs)}. The machine will be tagged ${reply.tags.join(', ')}.`,
      );
      hint(
        shell,
        'on the new machine, write TAILSCALE_AUTHKEY=KEY to /etc/clusteros/tailscale.env and set the file mode to 0600',
      );
    });
}

function listOf(text: string): string[] {
  return text === '' ? [] : text.split(',').map(each => each.trim());
}
