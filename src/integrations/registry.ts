// Lists all integrations. The agent's settings, the doctor and the member record are derived from this list.
import { access } from './access/access.ts';
import type { Definition } from './definition.ts';
import { home } from './home/home.ts';
import { k3s } from './k3s/definition.ts';
import { slurm } from './slurm/definition.ts';
import { users } from './users/users.ts';

export const definitions: readonly Definition[] = [slurm, k3s, users, home, access];
