// Which folders and outputs job_submit.lua accepts, in the real Lua. test/faults/people/job-files.rows.ts has the real slurmctld.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { files } from '../../../../src/integrations/slurm/names.ts';
import { jobSubmitText } from '../../../../src/integrations/slurm/submission/job-submit.ts';
import { sharedFoldersText } from '../../../../src/integrations/slurm/submission/tables.ts';
import { openModeVariable } from '../../../../src/model/containers.ts';
import { missingFor } from '../../../harness/lab/requirements.ts';
import { testUnless } from '../../../harness/test-unless.ts';

const test = testUnless(missingFor({ 'lua5.1': 'lua5.1' }));

type Fields = Readonly<Record<string, string | number>>;
const table = (fields: Fields) =>
  `{ ${Object.entries(fields).map(([key, value]) => `["${key}"] = ${JSON.stringify(value)}`)} }`;

/** Returns `refused: MESSAGE`, or the machines that the job needs and the most that it may get. */
function answerTo(fields: Fields, { storage = 'replicated', mode = 'default' } = {}): string {
  const texts = {
    '/dev/urandom': 'x',
    [files.controllerConf]: '',
    [files.namespaceConf]: '',
    [files.sharedFolders]: sharedFoldersText(storage, []),
    [files.nodeTable]: ['a', 'b'].map(name => `\n${name} - up 8 0 8000 0 0 0 - ,main, ,,`).join(''),
  };
  const usual = { user_id: 20_000, user_name: 'ada', script: '#!/bin/sh', alloc_node: 'a', mail_type: 0 };
  const program = `local texts, said = ${table(texts)}, ""
local function succeed() return true end
function io.open(path, mode)
  return (texts[path] or mode == "w") and { read = function() return texts[path] end, write = succeed, close = succeed }
end
os.rename = succeed
slurm = { SUCCESS = 0, ERROR = -1, NO_VAL = 4294967294, NO_VAL16 = 65534, jobs = {}, reservations = {},
  log_user = function(_, text) said = text end, log_error = function(_, text) print(text) end }
${jobSubmitText()}
local job = ${table({ ...usual, work_dir: '/cluster/home/ada', ...fields })}
job.environment = ${table({ [openModeVariable]: mode })}
local code = slurm_job_submit(job, { main = { flag_default = 1 } })
io.write(code == 0 and (job.req_nodes or "any") .. " " .. (job.max_nodes or "any") or "refused: " .. said)`;
  return execFileSync('lua5.1', ['-'], { input: program, encoding: 'utf8' });
}

const free = 'any any';

test('each task of an array needs an output of its own', () => {
  const array = { array_inx: '1-30' };
  for (const name of ['all.txt', '%A', '%x-%u', '%N', '%b', '%%a', '%%%%j', 'a\\b-%a'])
    for (const field of ['std_out', 'std_err'])
      assert.match(answerTo({ ...array, [field]: name }), /^refused: .*Put %a/, name);
  for (const name of ['%a', '%A_%4a', 'logs/%j/out', '%%%a', '/dev/null'])
    assert.equal(answerTo({ ...array, std_out: name, std_err: name }), free, name);
  assert.equal(answerTo({ array_inx: '7', std_out: 'all.txt' }), free);
});

test('tasks can append to one file only from one machine at a time', () => {
  const all = { array_inx: '1,2', std_out: 'all.txt' };
  for (const more of [{}, { array_inx: '1-30%11' }, { req_nodes: 'a,b' }, { req_nodes: 'a', min_nodes: 2 }])
    assert.match(answerTo({ ...all, ...more }, { mode: 'a' }), /^refused/);
  for (const more of [
    { array_inx: '1-30%1' },
    { req_nodes: 'b' },
    { std_out: '%N' },
    { work_dir: '/data' },
  ]) {
    assert.match(answerTo({ ...all, ...more }, { mode: 'a' }), /^\w+ \w+$/);
    assert.match(answerTo({ ...all, ...more }), /^refused/);
  }
});

test('neither the folder nor an output can be where they are deleted with the job', () => {
  for (const fields of [
    { work_dir: '/tmp' },
    { work_dir: '//dev/shm/run', std_out: '/dev/null', req_nodes: 'a' },
    { work_dir: '/tmp/run', script: '', user_id: 0 },
    { std_out: '../../../tmp/out' },
    { std_err: '/./tmp/errors' },
  ])
    assert.match(answerTo(fields), /^refused: .*deleted when it ends/, JSON.stringify(fields));
  assert.equal(answerTo({ work_dir: '/tmp/../cluster', std_out: '/tmpfiles/out' }), free);
});

test('a job in a local folder stays on its machine', () => {
  const local = { work_dir: '/scratch/ada/run' };
  for (const more of [{}, { script: '' }, { num_tasks: 4 }, { exc_nodes: 'b' }, { user_id: 0 }])
    assert.equal(answerTo({ ...local, ...more }), 'a 1');
  assert.equal(answerTo({ std_in: '/scratch/ada/input' }), 'a 1');
  assert.equal(answerTo({ ...local, req_nodes: 'b' }), 'b any');
  for (const fields of [
    { ...local, exc_nodes: 'b,a' },
    { ...local, user_id: 0, script: '', min_nodes: 2 },
    { work_dir: '/', std_in: '/dev/null' },
    { work_dir: '/cluster-data/scans' },
  ])
    assert.equal(answerTo(fields), free, JSON.stringify(fields));
  assert.match(answerTo({ ...local, alloc_node: 'c' }), /^refused: .*only on c, which runs no jobs/);
  for (const more of [{ min_nodes: 2 }, { het_job_offset: 0 }])
    assert.match(answerTo({ ...local, ...more }), /^refused: .*several machines/);
});

test('without shared folders, a home is local too, but a job may span machines', () => {
  assert.equal(answerTo({}, { storage: 'none' }), 'a 1');
  assert.equal(answerTo({ min_nodes: 2 }, { storage: 'none' }), 'a any');
});
