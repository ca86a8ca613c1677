// A used disk, and jobs that read a data folder.
import assert from 'node:assert/strict';
import { asRoot } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import { atHome } from './cluster.ts';
import { untilOutput } from './observe.ts';

/** Gives `folder` files of two owners, a setuid program and a device. ada has the UID 20000, and nobody in the cluster has 1500. */
export const fillUsedFolder = (folder: string) => `cd ${folder}; mkdir ada old inbox; chmod 1777 inbox
head -c 20M /dev/urandom >ada/large; echo labels >ada/labels; echo paper >old/paper; echo private >old/private; chmod 600 old/private
chown -R 20000:20000 ada; chown -R 1500:1500 old
install -m 4755 /usr/bin/id id; mknod -m 666 zero c 1 5; ln -s /etc/shadow link; sync -f .`;

/** A new file system at `mountPoint`, which is mounted at each boot. */
export const addDisk = (
  mountPoint: string,
) => `truncate -s 3G /disk.img; mkfs.ext4 -q /disk.img; mkdir -p ${mountPoint}
echo '/disk.img ${mountPoint} ext4 loop,nofail' >>/etc/fstab; systemctl daemon-reload; mount ${mountPoint}; sync -f /`;

/** The checksums, owners, modes and times of everything but `inbox`. */
export const fingerprint = (host: Host, folder: string) =>
  asRoot(
    host,
    `cd ${folder}; find . -mindepth 1 -name inbox -prune -o -printf '%p %U %G %m %T@ %C@\\n' -type f -exec sha256sum {} + | sort`,
  );

/** A batch job of ada, which ends once {@link finish} is called. */
export class LoopingJob {
  readonly id: string;
  readonly #host: Host;

  private constructor(host: Host, id: string) {
    this.#host = host;
    this.id = id;
  }

  /** Resolves when the job runs. It notes each round on the disk of its own machine. @param first runs before the first round */
  static async start(host: Host, round: string, first = ':'): Promise<LoopingJob> {
    const notes = '/var/tmp/job-$SLURM_JOB_ID';
    const script = `#!/bin/bash -e\n${first}\nuntil [ -e ${notes}.stop ]; do ${round}; echo >>${notes}; sleep 1; done\n${round}\n`;
    host.writeFile('/opt/job', script, { mode: 0o644 });
    const options = `--parsable --mem=20 --time=60 --oversubscribe -w ${host.name} -D /var/tmp -o job-%j.out`;
    const id = (await atHome(host, `sbatch ${options} /opt/job`)).trim();
    await untilOutput(host, `squeue -h -j ${id} -o %T`, /RUNNING/, 400_000);
    return new LoopingJob(host, id);
  }

  async rounds(): Promise<number> {
    return Number(await asRoot(this.#host, `cat /var/tmp/job-${this.id} 2>/dev/null | wc -l || true`));
  }

  /** Waits for three more rounds. */
  async goesOn(): Promise<void> {
    const more = `test $(wc -l </var/tmp/job-${this.id}) -ge ${(await this.rounds()) + 3} && echo more; cat /var/tmp/job-${this.id}.out`;
    await untilOutput(this.#host, more, /^more/, 400_000);
  }

  /** Checks that the job has never seen an error, and was never started again. */
  async finish(): Promise<void> {
    await this.goesOn();
    await asRoot(this.#host, `touch /var/tmp/job-${this.id}.stop`);
    const record = await untilOutput(
      this.#host,
      `scontrol show job ${this.id}`,
      /JobState=(?!RUNNING|COMPLETING)/,
    );
    assert.match(
      record,
      /JobState=COMPLETED.*Restarts=0/s,
      await asRoot(this.#host, `cat /var/tmp/job-${this.id}.out`),
    );
  }
}

/** Starts a job that holds a lock on a file of the folder, as HDF5 does, and reads past the cache through that and through a new descriptor. */
export const startReader = (host: Host, folder: string) =>
  LoopingJob.start(
    host,
    `dd iflag=direct bs=4k count=1 status=none <&3 >/dev/null; dd if=${folder}/ada/labels iflag=direct bs=4k status=none | grep -q labels`,
    `exec 3<${folder}/ada/large; flock --shared 3`,
  );
