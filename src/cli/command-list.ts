// The top-level commands of clusterctl, in the order of the help. Each module is loaded only if its command is needed.
import type { Verb } from './verb.ts';

/** Resolves with the function that defines a command. */
type Load = () => Promise<(program: Verb) => void>;

/** By the title in the help, and then by the command's name. If a module defines several commands, spaces separate their names. */
export const commandGroups: Readonly<Record<string, Readonly<Record<string, Load>>>> = {
  'Researcher commands:': {
    workspace: async () => (await import('./commands/workspace.ts')).addWorkspace,
    job: async () => (await import('./commands/job.ts')).addJob,
    top: async () => (await import('./commands/top.ts')).addTop,
    stage: async () => (await import('./commands/stage.ts')).addStage,
  },
  'Setup commands:': {
    'init join invite': async () => (await import('./commands/setup.ts')).addSetup,
    leave: async () => (await import('./commands/leave.ts')).addLeave,
  },
  'Cluster commands:': {
    status: async () => (await import('./commands/status.ts')).addStatus,
    members: async () => (await import('./commands/members.ts')).addMembers,
    member: async () => (await import('./commands/member.ts')).addMember,
    config: async () => (await import('./commands/config.ts')).addConfig,
    cluster: async () => (await import('./commands/cluster.ts')).addCluster,
    wait: async () => (await import('./commands/wait.ts')).addWait,
  },
  'User commands:': {
    user: async () => (await import('./commands/user.ts')).addUser,
    project: async () => (await import('./commands/project.ts')).addProject,
    home: async () => (await import('./commands/home.ts')).addHome,
  },
  'Software commands:': {
    package: async () => (await import('./commands/package.ts')).addPackage,
    upgrade: async () => (await import('./commands/upgrade.ts')).addUpgrade,
    run: async () => (await import('./commands/run.ts')).addRun,
    service: async () => (await import('./commands/service.ts')).addService,
    k3s: async () => (await import('./commands/k3s.ts')).addK3s,
    gpu: async () => (await import('./commands/gpu.ts')).addGpu,
  },
  'Key and backup commands:': {
    key: async () => (await import('./commands/key.ts')).addKey,
    backup: async () => (await import('./commands/backup.ts')).addBackup,
  },
  'Troubleshooting commands:': {
    doctor: async () => (await import('./commands/doctor.ts')).addDoctor,
    operations: async () => (await import('./commands/operations.ts')).addOperations,
    events: async () => (await import('./commands/events.ts')).addEvents,
    logs: async () => (await import('./commands/logs.ts')).addLogs,
  },
  'Other commands:': {
    version: async () => (await import('./commands/version.ts')).addVersion,
    'completion complete-words': async () => (await import('./commands/completion.ts')).addCompletion,
  },
};
