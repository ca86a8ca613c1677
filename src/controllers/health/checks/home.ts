// Checks that jobs on this member can write to the shared home folders.
import { isGenerated, textOrEmpty } from '../../../host/file-text.ts';
import { homeMountUnit, spaceInHome } from '../../../host/home-mount.ts';
import { homeAnswerTimeoutMs } from '../../../host/limits.ts';
import { probeFolder, service } from '../../../model/home.ts';
import type { HealthCheck } from '../check.ts';

export const homeCheck: HealthCheck = {
  name: 'home',
  effect: 'block',
  async run(host, { self, nodes }) {
    const mount = nodes
      .find(({ id }) => id === self.id)
      ?.reports.find(each => each.service === service && each.role === 'mount');
    // Without a unit, either the home folders are local, or the member cannot mount them at all.
    if (!(await isGenerated(host, homeMountUnit)) && mount?.state !== 'failing') return '';
    const [, mode] = /^\S+ \/cluster \S+ (r[ow])/m.exec(await textOrEmpty(host, '/proc/self/mounts')) ?? [];
    if (mode !== 'rw')
      return `/cluster is ${mode === 'ro' ? 'read-only' : 'not mounted'}: run "clusterctl service show home"`;
    // The folder belongs to nobody, so do not follow a link in it.
    const flags = ['oflag=nofollow,nonblock', 'conv=fsync,notrunc'];
    const args = [
      'if=/dev/zero',
      `of=${probeFolder}/${self.name}`,
      'bs=1',
      'count=1',
      'status=none',
      ...flags,
    ];
    const { exitCode, stderr } = await host.run('dd', args, {
      timeoutMs: homeAnswerTimeoutMs,
      env: { LC_ALL: 'C' },
    });
    if (exitCode === 0) return '';
    const why = exitCode < 0 ? 'no response' : stderr.trim().split('\n')[0]?.replace(/.*: /, '');
    // Full home folders must not stop the cluster.
    if (/^(No space left|Disk quota|No such file|Permission denied)/.test(why ?? ''))
      return spaceInHome(host).then(() => '');
    return `cannot write to /cluster (${why}): run "clusterctl service show home"`;
  },
};
