// Keeps pods within their share of this machine (src/controllers/shares/README.md).

import { textOf, textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { numbersIn, processorsOf } from '../../../host/processors.ts';
import { systemctl } from '../../../host/systemd.ts';
import { fitsIn, noShare, type Share, sharesOf, unionOf } from '../../../model/division.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { withConditions, withProblems } from '../../../model/report.ts';
import { messageOf } from '../../../model/service-error.ts';
import { longWaitMs } from '../../../model/time-scale.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { Ledger } from '../../../reconcile/ledger.ts';
import { ownBooking } from '../api/member-requests.ts';
import { settleMs } from '../limits.ts';
import { files, podGpusComment } from '../names.ts';
import { nodeOf } from '../view.ts';
import { shareLineOf } from './config-file.ts';
import { readInstallation, writeInstallation } from './installation-record.ts';

/** kubelet limits the memory of its slice, but gives it all processors whenever it starts. */
async function confineCores(host: Host, { cores }: Share): Promise<void> {
  const present = await textOf(host, '/sys/fs/cgroup/kubepods.slice/cpuset.cpus');
  if (present === undefined) return;
  const wanted = (await processorsOf(host)).inOrder
    .slice(-(cores || 1))
    .toSorted((a, b) => a - b)
    .join();
  if (numbersIn(present.trim()).join() !== wanted)
    await systemctl(host, 'set-property', '--runtime', 'kubepods.slice', `AllowedCPUs=${wanted}`);
}

export class PodShare {
  readonly #ledger: Ledger;
  readonly #installationFile: string;
  /** What pods may have now; undefined if the machine does not report its size. */
  #granted: Share | undefined;
  /** The share that Kubernetes was last seen to keep to. */
  #confirmed = '';
  /** Set while pods exceed the share that k3s was started with. `line` is that share in the settings of k3s. */
  #excess: { readonly line: string; readonly sinceMs: number; isRestarted: boolean } | undefined;

  constructor(dataDir: string, installationFile: string) {
    this.#installationFile = installationFile;
    this.#ledger = new Ledger(dataDir, 'pods');
  }

  /** Call this before the configuration is rendered. */
  async claim(host: Host, view: ClusterView): Promise<Share | undefined> {
    const own = nodeOf(view, view.self.id);
    const share = own && (await this.#ledger.claim(host, view, own));
    this.#granted = share;
    // k3s looks for NVIDIA's runtime only when it starts.
    return (
      share && { ...share, gpus: share.gpus && (await host.which('nvidia-container-runtime')) !== undefined }
    );
  }

  /** Call this when k3s and its pods have stopped. */
  release(host: Host): Promise<void> {
    this.#confirmed = '';
    return this.#ledger.hold(host, noShare);
  }

  /**
   * A starting kubelet ends the pods that do not fit. But it takes the node's size from the API, which may still have the size before the
   * restart (kubernetes, pkg/kubelet, GetCachedNode). So if the pods stay, this asks for one more restart, by recording that k3s does not
   * use the share yet. Servers then restart one at a time, as for any new share.
   */
  async #restartOnce(host: Host, nowMs: number): Promise<void> {
    const installation = await readInstallation(host, this.#installationFile);
    const line = shareLineOf(await textOrEmpty(host, files.config));
    if (!installation || !line || shareLineOf(installation.startedWith) !== line) return;
    if (this.#excess?.line !== line) this.#excess = { line, sinceMs: nowMs, isRestarted: false };
    if (this.#excess.isRestarted || nowMs - this.#excess.sinceMs < longWaitMs(settleMs)) return;
    const startedWith = installation.startedWith.replace(line, '');
    await writeInstallation(host, this.#installationFile, { ...installation, startedWith });
    this.#excess.isRestarted = true;
  }

  /** Releases what Kubernetes no longer offers or uses. Returns the report of the ready role, with what is left to say about the share. */
  async confirm(
    host: Host,
    view: ClusterView,
    counterparts: Counterparts,
    report: ServiceReport,
  ): Promise<ServiceReport> {
    const granted = this.#granted;
    const own = nodeOf(view, view.self.id);
    if (!granted || !own) return report;
    const unconfined = await confineCores(host, granted).then(() => undefined, messageOf);
    const hasRuntime = (await textOrEmpty(host, files.config)).includes(podGpusComment);
    const marked = hasRuntime ? withConditions(report, 'gpus-for-pods') : report;
    const warning = (problem: Problem) =>
      report.state === 'ready' && report.detail === '' ? withProblems(marked, problem) : marked;
    const booked =
      this.#confirmed === JSON.stringify(granted) ? undefined : await ownBooking(view, counterparts);
    if (booked) {
      await this.#ledger.hold(host, unionOf(granted, booked));
      this.#confirmed = fitsIn(booked, granted) ? JSON.stringify(granted) : '';
      // A restart does not end the pods that use a GPU.
      if (fitsIn({ ...booked, gpus: false }, granted)) this.#excess = undefined;
      else await this.#restartOnce(host, view.nowMs);
      if (this.#confirmed === '') return warning(newProblem('share-exceeded'));
    }
    if (unconfined) return warning(newProblem('cores-unconfined', { cause: unconfined }));
    if (!fitsIn(sharesOf(view, own)?.pods ?? granted, granted)) return warning(newProblem('share-pending'));
    if (granted.gpus && !hasRuntime && own.facts.gpus?.some(({ vendor }) => vendor === 'nvidia'))
      return warning(newProblem('no-gpu-runtime'));
    return marked;
  }
}
