// Checks that jobs on this member can write to the shared home folders.
import { isGenerated } from '../../../host/file-text.ts';
import { homeMountUnit, writeFailure } from '../../../host/home-mount.ts';
import { mountAt } from '../../../host/mounts.ts';
import { service } from '../../../model/home.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { HealthCheck } from '../check.ts';

export const homeCheck: HealthCheck = {
  name: 'home',
  effect: 'block',
  async run(host, { self, nodes }): Promise<Problem | undefined> {
    const mount = nodes
      .find(({ id }) => id === self.id)
      ?.reports.find(each => each.service === service && each.role === 'mount');
    // Without a unit, either the home folders are local, or the member cannot mount them at all.
    if (!(await isGenerated(host, homeMountUnit)) && mount?.state !== 'failing') return undefined;
    const mounted = await mountAt(host, '/cluster');
    if (!mounted?.options.includes('rw'))
      return newProblem('home-read-only', { state: mounted ? 'read-only' : 'not mounted' });
    const why = await writeFailure(host, self.name);
    return why === undefined ? undefined : newProblem('home-unwritable', { why });
  },
};
