// Contract of `Host`: the tests that the real host and the in-memory fake must both pass.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Host } from '../../../src/host/host.ts';

export interface HostFixture {
  readonly host: Host;
  /** A folder for the tests. */
  readonly folder: string;
  /** An installed program that does nothing and succeeds. */
  readonly program: string;
  /** Starts a long-lived process and writes its PID to `pidFile`. */
  startDaemon(pidFile: string): Promise<{ readonly name: string; readonly pid: number }>;
  /** Opens a port that accepts connections. */
  listen(): Promise<{ readonly ip: string; readonly port: number }>;
  dispose(): Promise<void>;
}

const cases: Record<string, (fixture: HostFixture) => Promise<void>> = {
  'files can be replaced, renamed and deleted, and missing files are ignored': async ({ host, folder }) => {
    const file = `${folder}/a/b/file`;
    const text = async (path: string) => {
      const bytes = await host.readFile(path);
      return bytes && new TextDecoder().decode(bytes);
    };
    await host.ensureFolder(`${folder}/a/b`, { mode: 0o755 });
    await host.writeFile(file, 'one', { mode: 0o600 });
    await host.writeFile(file, new TextEncoder().encode('two'), { mode: 0o400 });
    assert.equal(await text(file), 'two');
    await host.writeFile(`${folder}/other`, 'three', { mode: 0o600 });
    await host.rename(`${folder}/other`, file);
    assert.deepEqual([await text(file), await text(`${folder}/other`)], ['three', undefined]);
    await host.rename(`${folder}/other`, file);
    assert.equal(await text(file), 'three');
    await host.removeFile(file);
    for (const missing of [file, `${file}/deeper`]) {
      await host.removeFile(missing);
      assert.equal(await text(missing), undefined);
    }
  },
  'folders can be listed, renamed with their contents, and measured': async ({ host, folder }) => {
    await host.ensureFolder(`${folder}/from/deeper`, { mode: 0o700 });
    await host.ensureFolder(`${folder}/to`, { mode: 0o700 });
    for (const each of ['two', 'one', 'deeper/three'])
      await host.writeFile(`${folder}/from/${each}`, 'x', { mode: 0o600 });
    assert.deepEqual(await host.listFolder(`${folder}/from`), ['deeper', 'one', 'two']);
    assert.deepEqual(await host.listFolder(`${folder}/from/one`), []);
    assert.ok(((await host.roomIn(`${folder}/to`)) ?? 0) > 0);
    await host.rename(`${folder}/from`, `${folder}/to/there`);
    assert.deepEqual(await host.listFolder(`${folder}/to/there/deeper`), ['three']);
    assert.deepEqual(await host.listFolder(`${folder}/from`), []);
    assert.equal(await host.roomIn(`${folder}/from`), undefined);
  },
  'interfaces and ports are found': async ({ host, listen }) => {
    assert.equal(host.interfaceWith('127.0.0.1'), 'lo');
    assert.equal(host.interfaceWith('192.0.2.1'), undefined);
    const { ip, port } = await listen();
    assert.equal(await host.accepts(ip, port, 2000), true);
    assert.equal(await host.accepts(ip, 1, 2000), false, 'nothing listens on this port');
  },
  'run returns exit code 127 for a missing program, and which returns undefined': async fixture => {
    const { host, program } = fixture;
    assert.equal((await host.run('no-such-program-anywhere', [], { timeoutMs: 1000 })).exitCode, 127);
    assert.equal(await host.which('no-such-program-anywhere'), undefined);
    assert.equal((await host.run(program, [], { timeoutMs: 5000 })).exitCode, 0);
    assert.notEqual(await host.which(program), undefined);
  },
  'a daemon is found by its PID file and name, and ends after SIGKILL': async fixture => {
    const { host, folder } = fixture;
    const pidFile = `${folder}/daemon.pid`;
    assert.equal(await host.runningPid(pidFile, 'sleep'), undefined, 'there is no PID file');
    const { name: program, pid } = await fixture.startDaemon(pidFile);
    assert.equal(await host.runningPid(pidFile, program), pid);
    assert.equal(await host.runningPid(pidFile, 'another'), undefined, 'another program uses the PID');
    await host.removeFile(pidFile);
    assert.equal(await host.signal(pid, 'SIGSTOP'), true);
    assert.equal(await host.isRunning(pid, program), true);
    assert.equal(await host.isRunning(pid, 'another'), false);
    assert.equal(await host.signal(pid, 'SIGKILL'), true);
    for (let i = 0; i < 200 && (await host.isRunning(pid, program)); i++) await host.pause(10);
    assert.equal(await host.isRunning(pid, program), false);
    assert.equal(await host.signal(pid, 'SIGTERM'), false, 'signal returns false without a process');
  },
};

/** Declares the suite for the hosts that `makeFixture` creates. */
export function hostSuite(name: string, makeFixture: () => Promise<HostFixture>): void {
  for (const [title, run] of Object.entries(cases))
    test(`${name}: ${title}`, async () => {
      const fixture = await makeFixture();
      try {
        await run(fixture);
      } finally {
        await fixture.dispose();
      }
    });
}
