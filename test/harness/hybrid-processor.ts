// The shape of an Intel i7-1370P: six fast cores with two threads each, and then eight efficient cores with one.
const cores = Array.from({ length: 14 }, (_, at) => (at < 6 ? [2 * at, 2 * at + 1] : [at + 6]));

/** The files in /sys/devices/system/cpu. */
export const hybridSysfs: Readonly<Record<string, string>> = Object.fromEntries([
  ['online', '0-19\n'],
  ...cores.flatMap(threads =>
    threads.flatMap(cpu => [
      [`cpu${cpu}/topology/package_cpus_list`, '0-19\n'],
      [`cpu${cpu}/cache/index3/shared_cpu_list`, '0-19\n'],
      [`cpu${cpu}/topology/thread_siblings_list`, `${threads}\n`],
    ]),
  ),
]);

const mask = (cpus: readonly number[]) =>
  `0x${cpus
    .reduce((sum, cpu) => sum + 2 ** cpu, 0)
    .toString(16)
    .padStart(8, '0')}`;
const object = (type: string, index: number, cpus: readonly number[], inside = '', more = '') =>
  `<object type="${type}" os_index="${index}" cpuset="${mask(cpus)}" complete_cpuset="${mask(cpus)}" nodeset="0x1" complete_nodeset="0x1"${more}>\n${inside}</object>\n`;
const kind = (type: string, cpus: readonly number[]) =>
  `<cpukind cpuset="${mask(cpus)}">\n<info name="CoreType" value="${type}"/>\n</cpukind>\n`;
const all = cores.flat();
const coreObjects = cores.map((threads, at) =>
  object('Core', at, threads, threads.map(cpu => object('PU', cpu, [cpu])).join('')),
);
const socket = object('Package', 0, all, `${object('NUMANode', 0, all)}${coreObjects.join('')}`);

/** The same for the variable HWLOC_XMLFILE, from which slurmd then takes its topology. */
export const hybridXml = `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE topology SYSTEM "hwloc2.dtd">
<topology version="2.0">
${object('Machine', 0, all, socket, ` allowed_cpuset="${mask(all)}" allowed_nodeset="0x1"`)}${kind('IntelAtom', all.slice(12))}${kind('IntelCore', all.slice(0, 12))}</topology>
`;
